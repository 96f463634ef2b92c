package dev.skein.server.gateway.console;

import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.ShardMove;
import java.util.Locale;
import java.util.Map;

/** The balancer's state and its moves, as the pages read them. Stateless. */
final class Moves {

    /** The document goes to every open page once a second. */
    private static final int LISTED_MAX = 32;

    private Moves() {}

    static Map<String, Object> write(BalancerStatus balancer) {
        return Map.of(
                "state", word(balancer.getState(), "BALANCER_STATE_"),
                "detail", balancer.getDetail(),
                "running", balancer.getMovesRunning(),
                "pending", balancer.getMovesPending(),
                "moves",
                        balancer.getMovesList().stream()
                                .limit(LISTED_MAX)
                                .map(Moves::move)
                                .toList());
    }

    private static Map<String, Object> move(ShardMove move) {
        return Map.of(
                "shard", move.getNamespace() + "/" + move.getShard(),
                "from", move.getFromList(),
                "to", move.getToList(),
                "phase", word(move.getPhase(), "MOVE_PHASE_"),
                "bytesDone", move.getBytesDone(),
                "bytesTotal", move.getBytesTotal(),
                "ageMs", move.getAgeMs(),
                "reason", move.getReason());
    }

    private static String word(Enum<?> value, String prefix) {
        String word = value.name().replace(prefix, "").toLowerCase(Locale.ROOT);
        return word.equals("unspecified") || word.equals("unrecognized") ? "unknown" : word;
    }
}

package dev.skein.cli.balancer;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.core.text.Durations;
import dev.skein.proto.admin.v1.AbsentNode;
import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.ShardMove;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The balancer's status as text and as JSON. */
public final class BalancerFormat {

    private static final double MIB = 1 << 20;

    private BalancerFormat() {}

    /** The state, the absent nodes and the moves under way. */
    public static List<String> lines(BalancerStatus status) {
        List<String> lines = new ArrayList<>(List.of(summary(status)));
        status.getAbsentList().forEach(node -> lines.add(absence(node, status.getSettings())));
        if (!status.getMovesList().isEmpty()) {
            lines.addAll(moves(status).lines());
        }
        return lines;
    }

    static String summary(BalancerStatus status) {
        boolean busy = status.getMovesRunning() + status.getMovesPending() > 0;
        return "balancer: " + state(status).toLowerCase(Locale.ROOT)
                + (busy
                        ? "; moves: " + status.getMovesRunning() + " under way, " + status.getMovesPending()
                                + " pending"
                        : "")
                + (status.getDetail().isEmpty() ? "" : "; " + status.getDetail());
    }

    static String settings(BalancerSettings settings) {
        return "settings: --moves-max " + settings.getMovesMax() + " --dead-after "
                + Durations.format(Duration.ofMillis(settings.getDeadAfterMs()));
    }

    private static String absence(AbsentNode node, BalancerSettings settings) {
        if (node.getRegionLost()) {
            return node.getNode() + " is unreachable with its whole region; its replicas are not replaced";
        }
        String silent = node.getNode() + " has been unreachable for " + seconds(node.getSilentMs());
        return node.getDead()
                ? silent + " and counts as dead; its replicas are replaced where another node can take them"
                : silent + "; its replicas are replaced after "
                        + Durations.format(Duration.ofMillis(settings.getDeadAfterMs()));
    }

    private static Output.Table moves(BalancerStatus status) {
        var table = new Output.Table("SHARD", "FROM", "TO", "PHASE", "COPIED MiB", "TOTAL MiB", "AGE", "REASON");
        for (ShardMove move : status.getMovesList()) {
            table.row(
                    move.getNamespace() + "/" + move.getShard(),
                    nodes(move.getFromList()),
                    nodes(move.getToList()),
                    phase(move).toLowerCase(Locale.ROOT),
                    mebibytes(move.getBytesDone()),
                    mebibytes(move.getBytesTotal()),
                    seconds(move.getAgeMs()),
                    move.getReason());
        }
        return table;
    }

    private static String nodes(List<String> nodes) {
        return nodes.isEmpty() ? "-" : String.join(",", nodes);
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / MIB);
    }

    private static String seconds(long millis) {
        return Durations.format(Duration.ofMillis(millis).truncatedTo(ChronoUnit.SECONDS));
    }

    private static String state(BalancerStatus status) {
        return switch (status.getState()) {
            case BALANCER_STATE_UNSPECIFIED, UNRECOGNIZED -> "UNKNOWN";
            default -> status.getState().name().replace("BALANCER_STATE_", "");
        };
    }

    private static String phase(ShardMove move) {
        return switch (move.getPhase()) {
            case MOVE_PHASE_UNSPECIFIED, UNRECOGNIZED -> "UNKNOWN";
            default -> move.getPhase().name().replace("MOVE_PHASE_", "");
        };
    }

    public static Map<String, Object> json(BalancerStatus status) {
        return Json.of(
                "state", state(status),
                "detail", status.getDetail(),
                "leader", status.getLeader(),
                "paused", status.getSettings().getPaused(),
                "movesMax", status.getSettings().getMovesMax(),
                "deadAfterMs", status.getSettings().getDeadAfterMs(),
                "movesRunning", status.getMovesRunning(),
                "movesPending", status.getMovesPending(),
                "moves",
                        status.getMovesList().stream().map(BalancerFormat::move).toList(),
                "absent",
                        status.getAbsentList().stream()
                                .map(BalancerFormat::node)
                                .toList());
    }

    private static Map<String, Object> move(ShardMove move) {
        return Json.of(
                "namespace", move.getNamespace(),
                "shard", move.getShard(),
                "from", move.getFromList(),
                "to", move.getToList(),
                "phase", phase(move),
                "bytesDone", move.getBytesDone(),
                "bytesTotal", move.getBytesTotal(),
                "ageMs", move.getAgeMs(),
                "reason", move.getReason());
    }

    private static Map<String, Object> node(AbsentNode node) {
        return Json.of(
                "node", node.getNode(),
                "silentMs", node.getSilentMs(),
                "dead", node.getDead(),
                "regionLost", node.getRegionLost());
    }
}

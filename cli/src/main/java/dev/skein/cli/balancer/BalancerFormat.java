package dev.skein.cli.balancer;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.balancer.BalancerStatus;
import dev.skein.core.text.Durations;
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
        status.absent().forEach(node -> lines.add(absence(node, status.settings())));
        if (!status.moves().isEmpty()) {
            lines.addAll(moves(status).lines());
        }
        return lines;
    }

    static String summary(BalancerStatus status) {
        boolean busy = status.movesRunning() + status.movesPending() > 0;
        return "balancer: " + word(status.state())
                + (busy
                        ? "; moves: " + status.movesRunning() + " under way, " + status.movesPending() + " pending"
                        : "")
                + (status.detail().isEmpty() ? "" : "; " + status.detail());
    }

    static String settings(BalancerStatus.Settings settings) {
        return "settings: --moves-max " + settings.movesMax() + " --dead-after "
                + Durations.format(settings.deadAfter());
    }

    private static String absence(BalancerStatus.AbsentNode node, BalancerStatus.Settings settings) {
        if (node.regionLost()) {
            return node.node() + " is unreachable with its whole region; its replicas are not replaced";
        }
        String silent = node.node() + " has been unreachable for " + seconds(node.silent());
        return node.dead()
                ? silent + " and counts as dead; its replicas are replaced where another node can take them"
                : silent + "; its replicas are replaced after " + Durations.format(settings.deadAfter());
    }

    private static Output.Table moves(BalancerStatus status) {
        var table = new Output.Table("SHARD", "FROM", "TO", "PHASE", "COPIED MiB", "TOTAL MiB", "AGE", "REASON");
        for (BalancerStatus.Move move : status.moves()) {
            table.row(
                    move.namespace() + "/" + move.shard(),
                    nodes(move.from()),
                    nodes(move.to()),
                    word(move.phase()),
                    mebibytes(move.bytesDone()),
                    mebibytes(move.bytesTotal()),
                    seconds(move.age()),
                    move.reason());
        }
        return table;
    }

    private static String nodes(List<String> nodes) {
        return nodes.isEmpty() ? "-" : String.join(",", nodes);
    }

    private static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%.1f", bytes / MIB);
    }

    private static String seconds(Duration time) {
        return Durations.format(time.truncatedTo(ChronoUnit.SECONDS));
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    public static Map<String, Object> json(BalancerStatus status) {
        return Json.of(
                "state", status.state().name(),
                "detail", status.detail(),
                "leader", status.leader(),
                "paused", status.settings().paused(),
                "movesMax", status.settings().movesMax(),
                "deadAfterMs", status.settings().deadAfter().toMillis(),
                "movesRunning", status.movesRunning(),
                "movesPending", status.movesPending(),
                "moves", status.moves().stream().map(BalancerFormat::move).toList(),
                "absent", status.absent().stream().map(BalancerFormat::node).toList());
    }

    private static Map<String, Object> move(BalancerStatus.Move move) {
        return Json.of(
                "namespace", move.namespace(),
                "shard", move.shard(),
                "from", move.from(),
                "to", move.to(),
                "phase", move.phase().name(),
                "bytesDone", move.bytesDone(),
                "bytesTotal", move.bytesTotal(),
                "ageMs", move.age().toMillis(),
                "reason", move.reason());
    }

    private static Map<String, Object> node(BalancerStatus.AbsentNode node) {
        return Json.of(
                "node", node.node(),
                "silentMs", node.silent().toMillis(),
                "dead", node.dead(),
                "regionLost", node.regionLost());
    }
}

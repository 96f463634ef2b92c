package dev.skein.benchmarks.chat;

import dev.skein.cli.output.Output;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The result of one operation through one interface.
 *
 * @param cpuMicros of all three servers, for each request
 */
public record ChatRow(int rooms, String operation, String caller, double perSecond, double cpuMicros, double p99Ms) {

    static ChatRow median(List<ChatRow> runs) {
        ChatRow first = runs.getFirst();
        return new ChatRow(
                first.rooms,
                first.operation,
                first.caller,
                median(runs, ChatRow::perSecond),
                median(runs, ChatRow::cpuMicros),
                median(runs, ChatRow::p99Ms));
    }

    private static double median(List<ChatRow> runs, ToDoubleFunction<ChatRow> figure) {
        return runs.stream().mapToDouble(figure).sorted().toArray()[runs.size() / 2];
    }

    public static String table(List<ChatRow> rows) {
        Output.Table table =
                new Output.Table("rooms", "operation", "interface", "per second", "CPU us", "/ PostgreSQL", "p99 ms");
        for (ChatRow row : rows) {
            table.row(
                    row.rooms,
                    row.operation,
                    row.caller,
                    format("%,.0f", row.perSecond),
                    format("%,.0f", row.cpuMicros),
                    row.ratio(rows),
                    format("%,.1f", row.p99Ms));
        }
        return String.join("\n", table.lines()) + "\n";
    }

    private String ratio(List<ChatRow> rows) {
        return rows.stream()
                .filter(peer -> peer.caller.equals(PostgresChat.NAME) && !caller.equals(peer.caller))
                .filter(peer -> peer.rooms == rooms && peer.operation.equals(operation))
                .map(peer -> format("%.2f", cpuMicros / peer.cpuMicros))
                .findFirst()
                .orElse("");
    }

    private static String format(String pattern, double value) {
        return String.format(Locale.ROOT, pattern, value);
    }
}

package dev.skein.benchmarks.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;

/** The report for people: for each workload its results and its counts, with the columns it has, and the ratios. */
public final class ResultTable {

    /** @param usual the column is left out if every row has this value */
    private record ShapeColumn(String heading, ToIntFunction<Shape> value, int usual) {}

    private static final List<ShapeColumn> SHAPE_COLUMNS = List.of(
            new ShapeColumn("bytes", Shape::payloadBytes, 0),
            new ShapeColumn("shards", Shape::shards, 0),
            new ShapeColumn("channels", Shape::channels, 0),
            new ShapeColumn("skew", Shape::skew, 0),
            new ShapeColumn("subs", Shape::subscribers, 0),
            new ShapeColumn("rate", Shape::ratePerSecond, 0),
            new ShapeColumn("nodes", Shape::nodes, Shape.USUAL_NODES));

    private static final String COUNTS_LEGEND = """

            Counts are of all servers together, or of the client (cli).
              switches  context switches, voluntary and involuntary (/proc/PID/task/*/status)
              io calls  calls of read, write, their p and v variants, sendfile and copy_file_range (/proc/PID/io);
                        not send, recv, their msg variants, fsync, futex or epoll_wait
              segments  TCP segments with data, about one per socket write (ss --info)
              net B     TCP payload bytes sent (ss --info)
              disk B    bytes written towards the disk, in whole pages (/proc/PID/io)
            """;

    private final StringBuilder text = new StringBuilder();

    private ResultTable() {}

    /** Many lines. */
    public static String of(BenchReport report) {
        ResultTable table = new ResultTable();
        boolean counted = false;
        for (String workload :
                report.rows().stream().map(Row::workload).distinct().toList()) {
            List<Row> rows = report.rows().stream()
                    .filter(row -> row.workload().equals(workload))
                    .toList();
            table.table(workload, rows, columns(rows, figure -> !figure.isCount()), true);
            List<Figure> counts = columns(rows, Figure::isCount);
            if (!counts.isEmpty()) {
                table.table(workload + ": counts", rows, counts, false);
                counted = true;
            }
            report.ratios().stream()
                    .filter(ratio -> ratio.ours().workload().equals(workload))
                    .forEach(table::ratio);
        }
        return table.text + (counted ? COUNTS_LEGEND : "") + "\n"
                + report.conditions().describe();
    }

    /** For each row, what the servers' threads used, by name. */
    public static String threads(BenchReport report) {
        ResultTable table = new ResultTable();
        report.rows().stream().filter(row -> !row.figures().threads().isEmpty()).forEach(table::threads);
        return table.text.toString();
    }

    private void threads(Row row) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(List.of("thread", "count", "cpu us", "wake-ups", "preempted", "io calls"));
        for (ThreadCost cost : row.figures().threads()) {
            if (cost.cpuMicros() > 0) {
                lines.add(List.of(
                        cost.name(),
                        number(cost.threads(), 0),
                        number(cost.cpuMicros(), 2),
                        number(cost.wakeUps(), 3),
                        number(cost.preemptions(), 3),
                        number(cost.ioCalls(), 3)));
            }
        }
        String unit = row.figures().get(Figure.SERVER_CPU).isPresent() ? "message" : "second";
        text.append(String.format(
                Locale.ROOT,
                "\n%s: threads of %s, %s (%s), per %s\n",
                row.workload(),
                row.system(),
                row.durability(),
                row.shape().describe(),
                unit));
        align(lines, 1).forEach(line -> text.append(line).append('\n'));
    }

    private static List<Figure> columns(List<Row> rows, Predicate<Figure> wanted) {
        return Arrays.stream(Figure.values())
                .filter(wanted)
                .filter(figure -> rows.stream().anyMatch(row -> isWorthShowing(row, figure)))
                .toList();
    }

    /** Failures are news only when there are some. */
    private static boolean isWorthShowing(Row row, Figure figure) {
        double value = row.figures().get(figure).orElse(Double.NaN);
        return !Double.isNaN(value) && (figure != Figure.FAILED || value > 0);
    }

    private void table(String title, List<Row> rows, List<Figure> columns, boolean withNotes) {
        List<ShapeColumn> shape = SHAPE_COLUMNS.stream()
                .filter(column -> rows.stream().anyMatch(row -> column.value.applyAsInt(row.shape()) != column.usual))
                .toList();
        List<String> head = new ArrayList<>(List.of("system", "durability"));
        shape.forEach(column -> head.add(column.heading));
        columns.forEach(column -> head.add(column.heading()));
        List<List<String>> lines = new ArrayList<>(List.of(head));
        rows.forEach(row -> lines.add(line(row, shape, columns)));
        text.append('\n').append(title).append('\n');
        List<String> aligned = align(lines, 2);
        for (int at = 0; at < aligned.size(); at++) {
            String note = at == 0 || !withNotes ? "" : rows.get(at - 1).note();
            text.append(aligned.get(at))
                    .append(note.isEmpty() ? "" : "  " + note)
                    .append('\n');
        }
    }

    private static List<String> line(Row row, List<ShapeColumn> shape, List<Figure> columns) {
        List<String> line = new ArrayList<>(List.of(row.system(), row.durability()));
        shape.forEach(column -> line.add(number(column.value.applyAsInt(row.shape()), 0)));
        for (Figure column : columns) {
            var value = row.figures().get(column);
            line.add(value.isPresent() ? number(value.getAsDouble(), column.decimals()) : "-");
        }
        return line;
    }

    /** @param textColumns so many columns are aligned to the left, and the rest to the right */
    private static List<String> align(List<List<String>> lines, int textColumns) {
        StringBuilder format = new StringBuilder();
        for (int i = 0; i < lines.get(0).size(); i++) {
            int column = i;
            int width = lines.stream()
                    .mapToInt(line -> line.get(column).length())
                    .max()
                    .orElseThrow();
            format.append(i < textColumns ? "  %-" : "  %").append(width).append('s');
        }
        return lines.stream()
                .map(line -> String.format(Locale.ROOT, format.toString(), line.toArray()))
                .toList();
    }

    private void ratio(Ratio ratio) {
        text.append(String.format(
                Locale.ROOT,
                "  %s, %s / %s, %s (%s%s):",
                ratio.ours().system(),
                ratio.ours().durability(),
                ratio.theirs().system(),
                ratio.theirs().durability(),
                ratio.ours().shape().describe(),
                against(ratio.ours().shape(), ratio.theirs().shape())));
        ratio.values()
                .forEach((figure, value) ->
                        text.append(String.format(Locale.ROOT, "  %s x %.2f", Ratio.heading(figure), value)));
        text.append('\n');
    }

    private static String against(Shape ours, Shape theirs) {
        return ours.channels() == theirs.channels() ? "" : " against " + number(theirs.channels(), 0);
    }

    private static String number(double value, int decimals) {
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}

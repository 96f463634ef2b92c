package dev.skein.cli.output;

import dev.skein.core.text.Printable;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Prints either JSON lines or tables with aligned columns. Thread-safe: a line is never cut by another. */
public final class Output {

    private static final String GAP = "  ";

    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;

    public Output(PrintWriter out, PrintWriter err, boolean json) {
        this.out = out;
        this.err = err;
        this.json = json;
    }

    public boolean json() {
        return json;
    }

    /** Prints the value as JSON, or else the text. */
    public void print(Map<String, ?> value, String text) {
        line(json ? write(value) : text);
    }

    /** Prints the value as JSON, or else the table. */
    public void print(Map<String, ?> value, Table table) {
        if (json) {
            line(write(value));
        } else {
            table.lines().forEach(this::line);
        }
    }

    /**
     * Prints a line; on a terminal, control characters are escaped.
     *
     * @throws OutputException if it cannot be written, like every method that prints to standard output
     */
    public void line(String text) {
        synchronized (out) {
            out.println(is(StandardOutput.Kind.TERMINAL) ? Printable.escape(text) : text);
            StandardOutput.check(out);
        }
    }

    /** Prints a line that ends with a payload: escaped on a terminal, and unchanged elsewhere. */
    public void line(String prefix, byte[] payload) {
        if (is(StandardOutput.Kind.TERMINAL)) {
            line(prefix + Printable.escape(payload));
        } else {
            bytes(
                    prefix.getBytes(StandardCharsets.UTF_8),
                    payload,
                    System.lineSeparator().getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Prints bytes unchanged, in one write. A writer that an embedding program has set gets them as UTF-8 text. */
    void bytes(byte[]... parts) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(joined::writeBytes);
        synchronized (out) {
            if (out instanceof StandardOutput standard) {
                standard.writeBytes(joined.toByteArray());
            } else {
                out.print(joined.toString(StandardCharsets.UTF_8));
            }
            StandardOutput.check(out);
        }
    }

    /** Prints an escaped line on standard error. */
    public void note(String text) {
        err.println(Printable.escape(text));
        err.flush();
    }

    /** Whether standard output is connected to this kind of file. */
    public boolean is(StandardOutput.Kind kind) {
        return out instanceof StandardOutput standard && standard.kind() == kind;
    }

    private static String write(Object value) {
        try {
            // JSON itself escapes only the control characters below U+0020.
            StringBuilder safe = new StringBuilder();
            Mapper.JSON.writeValueAsString(value).codePoints().forEach(character -> {
                if (Printable.isUnsafe(character)) {
                    safe.append(String.format("\\u%04x", character));
                } else {
                    safe.appendCodePoint(character);
                }
            });
            return safe.toString();
        } catch (JacksonException notPlain) {
            throw new IllegalStateException("not printable as JSON: " + value, notPlain);
        }
    }

    /** Loaded on first use, because it costs a sixth of a short command. */
    private static final class Mapper {
        static final ObjectMapper JSON =
                JsonMapper.builderWithJackson2Defaults().build();
    }

    /** Rows under headings; numbers are right-aligned. */
    public static final class Table {

        private final List<List<String>> rows = new ArrayList<>();

        public Table(String... headings) {
            rows.add(List.of(headings));
        }

        public Table row(Object... cells) {
            rows.add(Arrays.stream(cells)
                    .map(String::valueOf)
                    .map(Printable::escape)
                    .toList());
            return this;
        }

        public List<String> lines() {
            int columns = rows.get(0).size();
            int[] widths = new int[columns];
            for (List<String> row : rows) {
                for (int i = 0; i < columns; i++) {
                    widths[i] = Math.max(widths[i], row.get(i).length());
                }
            }
            return rows.stream().map(row -> line(row, widths)).toList();
        }

        private String line(List<String> row, int[] widths) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.size(); i++) {
                String cell = row.get(i);
                String fill = " ".repeat(widths[i] - cell.length());
                line.append(i == 0 ? "" : GAP).append(numeric(i) ? fill + cell : cell + fill);
            }
            return line.toString().stripTrailing();
        }

        private boolean numeric(int column) {
            return rows.size() > 1
                    && rows.stream().skip(1).allMatch(row -> row.get(column).matches("[-0-9.]+"));
        }
    }
}

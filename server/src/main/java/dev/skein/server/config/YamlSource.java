package dev.skein.server.config;

import dev.skein.core.text.Printable;
import dev.skein.core.text.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.ReaderException;

/**
 * The text of a YAML file: its size limits, invisible characters, and syntax errors explained by place and cause. A
 * message never quotes a line, because a line may hold a secret.
 */
final class YamlSource {

    static final int BYTES_MAX = 3 << 20;
    static final int DEPTH_MAX = 32;

    static final String TOO_DEEP = "nested too deeply (expected: at most " + DEPTH_MAX + " levels)";

    static final String NO_BREAK = "a no-break space (U+00A0) beside a key (expected: an ordinary space)";

    /** The parser takes quadratic time in the length of a line. */
    private static final int LINE_LENGTH_MAX = 256 << 10;

    private static final Pattern GAP_AFTER_KEY = Pattern.compile("^[ -]*+[\\w-]++:[ \t]+");

    private static final Pattern NO_BREAK_AFTER_KEY = Pattern.compile("^[ -]*+[\\w-]++:\u00a0");

    private final String name;
    private final List<String> lines = new ArrayList<>();

    YamlSource(String text, String name) {
        this.name = name;
        if (text.length() > BYTES_MAX) {
            throw refuse("too large (expected: at most " + Sizes.format(BYTES_MAX) + ")");
        }
        text.lines().forEach(line -> lines.add(clean(line)));
    }

    /** The text for the parser, with the same line and column numbers as the file. */
    String text() {
        return String.join("\n", lines) + "\n";
    }

    ConfigException refuse(String cause) {
        return new ConfigException(List.of(name + ": " + cause));
    }

    ConfigException refuse(Mark at, String cause) {
        return refuse(at.getLine(), at.getColumn(), cause);
    }

    ConfigException explain(YAMLException malformed) {
        if (malformed instanceof MarkedYAMLException marked && marked.getProblemMark() != null) {
            return refuse(marked.getProblemMark(), cause(marked));
        }
        if (malformed instanceof ReaderException reader) {
            for (int line = 0; line < lines.size(); line++) {
                int column = lines.get(line).indexOf(reader.getCodePoint());
                if (column >= 0) {
                    return refuse(line, column, "the character U+%04X is not allowed".formatted(reader.getCodePoint()));
                }
            }
        }
        String message = String.valueOf(malformed.getMessage());
        return refuse(message.contains("Nesting Depth") ? TOO_DEEP : "not valid YAML: " + Printable.excerpt(message));
    }

    private String cause(MarkedYAMLException malformed) {
        Mark at = malformed.getProblemMark();
        String line = at.getLine() < lines.size() ? lines.get(at.getLine()) : "";
        String problem = String.valueOf(malformed.getProblem());
        if (problem.contains("(TAB)")) {
            return "a tab character (expected: spaces; YAML is indented with spaces only)";
        }
        if (problem.contains("undefined alias")) {
            return "an alias without an anchor (expected: &name earlier in the file, or quotes around a value with *)";
        }
        if (line.contains("${") && String.valueOf(malformed.getContext()).contains("flow")) {
            return "a variable inside {...} or [...] needs quotes (expected: \"${NAME}\")";
        }
        if (problem.contains("mapping values are not allowed") || problem.contains("<block end>")) {
            return "wrong indentation, or a value with ': ' or brackets that needs quotes";
        }
        Mark start = malformed.getContextMark();
        String context = start == null || malformed.getContext() == null
                ? ""
                : " (" + malformed.getContext() + " that starts on line " + (start.getLine() + 1) + ")";
        return Printable.escape(problem) + context;
    }

    /** Drops the invisible characters that have no meaning but that the parser refuses. */
    private String clean(String line) {
        if (line.length() > LINE_LENGTH_MAX) {
            throw refuse(lines.size(), 0, "line too long (expected: at most " + Sizes.format(LINE_LENGTH_MAX) + ")");
        }
        int end = line.length();
        while (end > 0 && isBlank(line.charAt(end - 1))) {
            end--;
        }
        int start = 0;
        while (start < end && isBlank(line.charAt(start))) {
            start++;
        }
        if (start == end || line.charAt(start) == '#') {
            return " ".repeat(start) + line.substring(start, end);
        }
        int noBreak = line.substring(0, start).indexOf('\u00a0');
        if (noBreak >= 0) {
            throw refuse(lines.size(), noBreak, "a no-break space (U+00A0) in the indentation (expected: spaces)");
        }
        Matcher afterKey = NO_BREAK_AFTER_KEY.matcher(line.substring(0, end));
        if (afterKey.find()) {
            throw refuse(lines.size(), afterKey.end() - 1, NO_BREAK);
        }
        Matcher gap = GAP_AFTER_KEY.matcher(line.substring(0, end));
        return gap.replaceFirst(found -> found.group().replace('\t', ' '));
    }

    private static boolean isBlank(char character) {
        return character == ' ' || character == '\t' || character == '\u00a0';
    }

    private ConfigException refuse(int line, int column, String cause) {
        return new ConfigException(List.of(name + ":" + (line + 1) + ":" + (column + 1) + ": " + cause));
    }
}

package dev.skein.dist;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A fenced {@code sh} or {@code bash} block of a Markdown page, with the {@code <!-- test: WORD TEXT -->} comments
 * directly before it. {@code docs/testing.md} explains the words.
 *
 * @param line of the opening fence, from 1
 */
record CommandBlock(int line, String script, Map<String, String> markers) {

    private static final Pattern MARKER = Pattern.compile("<!-- test: (\\S+) ?(.*?) -->");
    private static final List<String> WORDS =
            List.of("skip", "background", "interrupt", "expect", "file", "statements", "output");
    private static final Set<String> ANY_LANGUAGE = Set.of("file", "statements", "output");
    private static final Set<String> SHELLS = Set.of("```sh", "```bash");

    /** @throws IllegalArgumentException for a marker that is unknown or stands before no block */
    static List<CommandBlock> parse(List<String> page) {
        List<CommandBlock> blocks = new ArrayList<>();
        Map<String, String> markers = new HashMap<>();
        int next = 0;
        while (next < page.size()) {
            String line = page.get(next++).strip();
            Matcher marker = MARKER.matcher(line);
            if (marker.matches()) {
                check(WORDS.contains(marker.group(1)), next, "one of " + WORDS);
                markers.put(marker.group(1), marker.group(2));
                continue;
            }
            boolean counts = SHELLS.contains(line)
                    || (line.startsWith("```") && ANY_LANGUAGE.stream().anyMatch(markers::containsKey));
            check(markers.isEmpty() || counts, next, "an sh or bash block after a marker");
            if (line.startsWith("```")) {
                List<String> body = page.stream()
                        .skip(next)
                        .takeWhile(text -> !text.strip().equals("```"))
                        .toList();
                if (counts) {
                    blocks.add(new CommandBlock(next, String.join("\n", body), Map.copyOf(markers)));
                }
                markers.clear();
                next += body.size() + 1;
            }
        }
        return blocks;
    }

    Optional<String> marker(String word) {
        return Optional.ofNullable(markers.get(word));
    }

    /** Whether the lines of this block occur in an output, in order. Spacing and times may differ, and "..." is any text. */
    boolean isPartOf(String output) {
        String actual = normalize(output);
        int from = 0;
        for (String written : script.split("\\R|[.]{3}", -1)) {
            String piece = normalize(written);
            int found = actual.indexOf(piece, from);
            if (found < 0) {
                return false;
            }
            from = found + piece.length();
        }
        return true;
    }

    private static String normalize(String text) {
        return text.strip().replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", "TIME").replaceAll("\\s+", " ");
    }

    private static void check(boolean holds, int line, String expected) {
        if (!holds) {
            throw new IllegalArgumentException("line: " + line + " (expected: " + expected + ")");
        }
    }
}

package dev.skein.core.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A generated page of {@code docs/reference}. Its template is {@code src/test/resources/reference/NAME.txt} in the
 * module of the test. In a template, <code>{{NAME}}</code> stands for generated text, and a backslash at the end of a
 * line joins the next line to it.
 */
public final class ReferencePage {

    public static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^{}]+)}}");

    private static final int COLUMNS = 120;
    private static final String COMMAND = "scripts/reference";
    private static final String FIRST_LINE =
            "<!-- This page is generated from the code. Do not edit it; run " + COMMAND + " to rewrite it. -->\n";

    /** A code span, or a character that Markdown would take for emphasis or HTML. */
    private static final Pattern MARKUP = Pattern.compile("`[^`]*`|[*<]|(?<![A-Za-z0-9])_|_(?![A-Za-z0-9])");

    /** Words that would start a list, a heading or a quotation at the start of a line. */
    private static final Pattern BLOCK_START = Pattern.compile("[-+#>=]+|\\d+[.)]");

    private final String name;
    private final String template;

    public ReferencePage(String name) throws IOException {
        this.name = name;
        this.template = Files.readString(Path.of("src/test/resources/reference", name + ".txt"), UTF_8)
                .replaceAll("\\\\\\R *", "");
    }

    /** The committed page. */
    public static Path path(String name) {
        return Path.of("../docs/reference", name + ".md");
    }

    public String template() {
        return template;
    }

    /**
     * Fails if the committed page is stale, or if the template leaves out one of the texts. With
     * {@code -Dskein.reference=write}, writes the page first.
     */
    public void check(Map<String, String> texts) throws IOException {
        Map<String, String> unused = new HashMap<>(texts);
        String page = FIRST_LINE
                + PLACEHOLDER.matcher(template).replaceAll(placeholder -> {
                    String text = texts.get(placeholder.group(1));
                    assertNotNull(text, name + ".txt: nothing is generated for " + placeholder.group());
                    unused.remove(placeholder.group(1));
                    return Matcher.quoteReplacement(text.stripTrailing());
                });
        assertEquals(Set.of(), unused.keySet(), "generated texts that " + name + ".txt leaves out");
        List<String> tooLong =
                page.lines().filter(line -> line.length() > COLUMNS).toList();
        assertEquals(List.of(), tooLong, "lines longer than " + COLUMNS + " columns");
        if ("write".equals(System.getProperty("skein.reference"))) {
            Files.writeString(path(name), page, UTF_8);
        }
        assertSameLines(page.lines().toList(), Files.readAllLines(path(name), UTF_8));
    }

    private void assertSameLines(List<String> generated, List<String> committed) {
        for (int i = 0; i < Math.max(generated.size(), committed.size()); i++) {
            assertEquals(
                    i < generated.size() ? generated.get(i) : "(end of page)",
                    i < committed.size() ? committed.get(i) : "(end of page)",
                    "docs/reference/" + name + ".md is stale at line " + (i + 1) + "; run " + COMMAND);
        }
    }

    /** Keeps plain text from being read as Markdown, apart from its code spans. */
    public static String escape(String text) {
        return MARKUP.matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement((found.group().length() == 1 ? "\\" : "") + found.group()));
    }

    /** A list item. */
    public static String item(String text) {
        return wrap("- ", text);
    }

    /** Breaks a text into lines. The first starts with the prefix, and the others with as many spaces. */
    public static String wrap(String prefix, String text) {
        String[] words = text.strip().split("\\s+", -1);
        StringBuilder out = new StringBuilder(prefix).append(words[0]);
        int lineStart = 0;
        for (int i = 1; i < words.length; i++) {
            String word = words[i];
            while (i + 1 < words.length && BLOCK_START.matcher(words[i + 1]).matches()) {
                word += " " + words[++i];
            }
            if (out.length() - lineStart + 1 + word.length() > COLUMNS) {
                lineStart = out.append('\n').length();
                out.append(" ".repeat(prefix.length()));
            } else {
                out.append(' ');
            }
            out.append(word);
        }
        return out.append('\n').toString();
    }
}

package dev.skein.compatibility.manual;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Keeps all Markdown of the repository linked, short and true to the Java API. */
class ManualTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
    private static final int COLUMNS_MAX = 120;

    /** A Java block is a class, or statements that may use the variable {@code client}. */
    private static final Pattern CLASS = Pattern.compile("^class ", Pattern.MULTILINE);

    private static final String IMPORTS = """
            import dev.skein.backend.*;
            import dev.skein.backup.*;
            import dev.skein.backup.model.*;
            import static org.junit.jupiter.api.Assertions.*;
            import dev.skein.client.*;
            import dev.skein.client.admin.*;
            import dev.skein.testkit.*;
            import java.nio.file.*;
            import java.time.*;
            import java.util.*;
            import java.util.concurrent.*;
            import org.junit.jupiter.api.*;
            import org.junit.jupiter.api.extension.*;
            """;

    private static List<Page> pages;

    @BeforeAll
    static void readPages() throws IOException {
        pages = Page.below(ROOT);
    }

    @Test
    void everyRelativeLinkAndAnchorExists() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Page page : pages) {
            brokenLinks(page).forEach(link -> broken.add(ROOT.relativize(page.file()) + ": " + link));
        }
        assertEquals(List.of(), broken);
    }

    @Test
    void aMissingFileOrAnchorIsReported(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.md"), """
                # A shard's `tables`

                [good](a.md#a-shards-tables) [external](https://example.com/b.md) `[code](b.md)`
                [no file](b.md) [no anchor](#tables) ![no image](c.png)
                """);
        assertEquals(List.of("b.md", "#tables", "c.png"), brokenLinks(Page.read(file)));
    }

    @Test
    void everyPageAndPictureInDocsIsLinked() throws IOException {
        Set<Path> linked = pages.stream()
                .flatMap(page ->
                        page.relativeLinks().stream().map(page::target).filter(target -> !target.equals(page.file())))
                .collect(toSet());
        try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
            assertEquals(
                    List.of(),
                    files.filter(file -> file.toString().matches(".*\\.(md|png|svg)") && !linked.contains(file))
                            .toList());
        }
    }

    @Test
    void noLineIsTooLong() {
        List<String> tooLong = pages.stream()
                .flatMap(page -> page.text()
                        .lines()
                        .filter(line -> line.codePointCount(0, line.length()) > COLUMNS_MAX)
                        .map(line -> ROOT.relativize(page.file()) + ": " + line))
                .toList();
        assertEquals(List.of(), tooLong);
    }

    @Test
    void everyJavaBlockCompiles(@TempDir Path directory) throws IOException {
        List<String> sources = new ArrayList<>();
        for (Page page : pages) {
            for (String block : page.codeBlocks("java")) {
                String name = page.file().getFileName().toString().replaceAll("\\W", "_") + sources.size();
                Path source = Files.writeString(directory.resolve(name + ".java"), IMPORTS + asClass(name, block));
                sources.add(source.toString());
            }
        }
        assertFalse(sources.isEmpty(), "the manual has Java blocks");

        String classPath = System.getProperty("java.class.path");
        String[] arguments = Stream.concat(
                        Stream.of("-proc:none", "-encoding", "UTF-8", "-cp", classPath), sources.stream())
                .toArray(String[]::new);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int exitCode = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
        assertEquals(0, exitCode, () -> errors.toString(Charset.defaultCharset()));
    }

    private static String asClass(String name, String block) {
        return CLASS.matcher(block).find()
                ? block
                : "class " + name + " { SkeinClient client; void run() throws Exception {\n" + block + "}}\n";
    }

    private static List<String> brokenLinks(Page page) throws IOException {
        List<String> broken = new ArrayList<>();
        for (String link : page.relativeLinks()) {
            Path target = page.target(link);
            int hash = link.indexOf('#');
            if (!Files.exists(target)
                    || (hash >= 0 && !Page.read(target).anchors().contains(link.substring(hash + 1)))) {
                broken.add(link);
            }
        }
        return broken;
    }
}

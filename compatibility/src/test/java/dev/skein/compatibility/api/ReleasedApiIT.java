package dev.skein.compatibility.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.skein.cli.SkeinCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** This build has every name that the last release had. Additions are allowed. */
class ReleasedApiIT {
    private static final Path BASELINES = Path.of("baselines");
    private static final Path METRICS_PAGE = Path.of("../docs/reference/metrics.md");
    private static final Pattern METRIC = Pattern.compile("(?m)^- `(skein_\\w+)(\\S*)` \\((\\w+),");

    @TestFactory
    Stream<DynamicTest> keepsEveryRecordedName(@TempDir Path work) throws Exception {
        Map<String, SortedSet<String>> lists = ApiLists.capture(Path.of(".."), BASELINES, work);
        return Stream.concat(
                lists.entrySet().stream()
                        .map(list -> dynamicTest(list.getKey(), () -> check(list.getKey(), list.getValue()))),
                Stream.of(
                        dynamicTest("metrics.md", () -> checkReference(lists.get("metrics.txt"))),
                        dynamicTest("skein rooms", () -> checkRoomsAreProbed(lists.get("json-fields.txt")))));
    }

    /** The probe has the output of every subcommand, so the next baseline records it. */
    private static void checkRoomsAreProbed(Set<String> fields) {
        assertEquals(
                List.of(),
                SkeinCli.commandLine().getSubcommands().get("rooms").getSubcommands().keySet().stream()
                        .filter(name ->
                                fields.stream().noneMatch(field -> field.startsWith("skein rooms " + name + ": ")))
                        .toList(),
                "subcommands of skein rooms that JsonFields does not run");
    }

    /** The reference has every metric that the cluster exports, with its labels and with the samples of its type. */
    private static void checkReference(Set<String> exported) throws IOException {
        Set<String> documented = new HashSet<>();
        for (Matcher entry = METRIC.matcher(Files.readString(METRICS_PAGE)); entry.find(); ) {
            List<String> samples = switch (entry.group(3)) {
                case "histogram" -> List.of("_bucket", "_bucket{le}", "_count", "_sum");
                case "summary" -> List.of("", "{quantile}", "_count", "_sum");
                default -> List.of("");
            };
            for (String suffix : samples) {
                String sample = entry.group(1) + suffix;
                documented.add(sample);
                Stream.of(entry.group(2).split("[{,}]")).forEach(label -> documented.add(sample + "{" + label + "}"));
            }
        }
        assertEquals(
                List.of(),
                exported.stream().filter(name -> !documented.contains(name)).toList(),
                "exported metrics and labels that the server's help.properties or docs/reference/metrics.md lacks");
    }

    private static void check(String file, Set<String> present) throws IOException {
        List<String> recorded = Files.readAllLines(BASELINES.resolve(file));
        assertFalse(recorded.isEmpty(), file + " is empty");
        assertEquals(
                List.of(),
                recorded.stream().filter(line -> !present.contains(line)).toList(),
                "lines of compatibility/baselines/" + file + " that this build lacks");
    }
}

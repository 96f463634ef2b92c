package dev.skein.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file as people write it means the same as a clean one, or is refused with the cause. */
class ConfigSpellingTest {

    private static final Map<String, String> ENVIRONMENT =
            Map.of("HOME", "/home/ann", "STATE", "/var/lib/skein", "SHARDS", "24", "EMPTY", "", "ODD", "/a: ${b} #c");

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "shards: 24 | shards: '24'",
                "shards: 24 | shards: 0x18",
                "shards: 24 | shards: !!int '24'",
                "shards: 24 | shards: '${SHARDS}'",
                "shards: 24 | shards: '${UNSET:-${SHARDS}}'",
                "shards: 24 | shards: '${EMPTY:-24}'",
                "shards: 24 | <<: {shards: 24, name: overridden}",
                "shards: 24 | <<: [{shards: 24}, {shards: 8}]",
                "messages: 1000 | messages: 1_000",
                "age: 7d | age: 1w",
                "age: 7d | age: 6 days 24h",
                "bytes: 64MiB | bytes: 64Mi",
                "bytes: 64MiB | bytes: 67108864",
                "userLimited: true | userLimited: Yes",
                "name: demo | name: ' demo '",
                "name: demo | `name:\tdemo\t`",
                "survivalGoal: REGION | Survival_Goal: Region",
                "dataDirectory: | data-directory:",
                "transport: plaintext | `transport: plaintext\n\t\n\t# a comment`",
                "data/us-a | `data/us-a\n---`",
                "cluster: | `%YAML 1.2\n---\ncluster:`"
            })
    void meansTheSameAsTheCleanFile(String part, String replacement) {
        assertEquals(parse(ConfigText.GOOD), parse(ConfigText.with(part, replacement)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "age: 7d | age: 6M | age: 6M (expected: 6m for minutes or 180d for months",
                "age: 7d | age: 1:30 | age: 1:30 (expected: a duration",
                "shards: 24 | shards: 010 | shards: 010 (expected: 10 without the leading zero",
                "bytes: 64MiB | bytes: 0100 | bytes: 0100 (expected: 100 without the leading zero",
                "shards: 24 | shards: 1:30 | shards: 1:30 (expected: a whole number",
                "shards: 24 | shards: 2.4e1 | shards: 2.4e1 (expected: a whole number",
                "shards: 24 | shards: 18446744073709551640 | (expected: a whole number",
                "shards: 24 | shards: | shards: no value",
                "data/us-a | `data/us-a\n  featureLevelMax: 7` | featureLevelMax: 7 (expected: a whole number, 8 to",
                "shards: 24 | shards: 24, shards: 8 | duplicate key shards (first set on line 10)",
                "shards: 24 | shards: 24, Shards: 8 | Shards: duplicate key",
                "history: off | differences: off, delta: off | delta: duplicate key",
                "shards: 24 | shards: !env SHARDS | test.yaml:10:31: an unsupported YAML tag",
                "shards: 24 | shards: !!binary MjQ= | an unsupported YAML tag",
                "homeRegion: us | homeRegion: *us | an alias without an anchor",
                "shards: 24 | shards: ${SHARDS} | needs quotes",
                "name: demo | name: {{ name }} | a template that was not rendered",
                "`  name: demo` | `\tname: demo` | test.yaml:2:1: a tab character",
                "`  name: demo` | `\u00a0 name: demo` | test.yaml:2:1: a no-break space",
                "name: demo | name:\u00a0demo | test.yaml:2:8: a no-break space",
                "name: demo | name\u00a0: demo | a no-break space",
                "shards: 24 | shards:\u00a024 | a no-break space",
                "`  timing` | `   timing` | test.yaml:4:4: wrong indentation",
                "name: demo | name: de\u001bmo | test.yaml:2:11: the character U+001B",
                "name: demo | name: \"de\\emo\" | cluster.name: de\\x1bmo",
                "data/us-a | `data/us-a\n---\nnode: {}` | a second YAML document",
                "data/us-a | ${UNSET}/data | the environment variable UNSET is not set",
                "data/us-a | $EMPTY/data | the environment variable EMPTY is empty",
                "data/us-a | ${env:STATE} | a malformed variable",
                "data/us-a | ~bob/data | ~user is not expanded",
                "data/us-a | $(pwd)/data | $( is not expanded",
                "data/us-a | '%S/skein' | %S is not expanded",
                "data/us-a | '%APPDATA%/skein' | %APPDATA% is not expanded"
            })
    void isRefusedWithTheCause(String part, String replacement, String expected) {
        assertRefused(ConfigText.with(part, replacement), expected);
    }

    @ParameterizedTest
    @CsvSource({
        "${STATE}/data, /var/lib/skein/data",
        "$STATE/data, /var/lib/skein/data",
        "~/data, /home/ann/data",
        "${UNSET:-~/data}, /home/ann/data",
        "/price$$, /price$",
        "${ODD}, '/a: ${b} #c'"
    })
    void pathsAreExpandedAndSurvivePrinting(String written, Path expected) {
        SkeinConfig config = parse(ConfigText.with("data/us-a", written));

        assertEquals(expected, config.node().dataDirectory());
        assertEquals(config, parse(ConfigPrinter.print(config)));
    }

    @Test
    void dataStoredUnderALiteralNameStaysInUse(@TempDir Path directory) throws IOException {
        Path literal = directory.resolve("${STATE}");
        Files.createDirectories(literal.resolve("log"));

        SkeinConfig config = parse(ConfigText.with("data/us-a", literal.toString()));

        assertEquals(literal, config.node().dataDirectory());
    }

    @Test
    void anAliasHasItsAnchorsValue() {
        String text = ConfigText.with("[us, eu, ap]", "[&eu us, eu, ap]").replace("homeRegion: us", "homeRegion: *eu");

        assertEquals(parse(ConfigText.GOOD), parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "true", "01", "1e3", "2024-01-01"})
    void aNameStaysAsWritten(String zone) {
        assertEquals(
                zone,
                parse(ConfigText.with("zone: a", "zone: " + zone)).node().self().zone());
    }

    @ParameterizedTest
    @ValueSource(strings = {"localhost", "LocalHost", "[::1]", "[0:0:0:0:0:0:0:1]", "[::ffff:127.0.0.1]"})
    void plaintextIsAllowedOnEverySpellingOfLoopback(String host) {
        assertEquals(
                host + ":7101",
                parse(ConfigText.with("127.0.0.1", host)).node().self().peer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void encodingAndLineEndsDoNotMatter(Charset charset, @TempDir Path directory) throws IOException {
        String text = "\ufeff" + ConfigText.GOOD.replace("\n", " \r\n\r\n");
        Path file = Files.writeString(directory.resolve("node.yaml"), text, charset);

        assertEquals(parse(ConfigText.GOOD), SkeinConfig.read(file));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void aWideEncodingWithoutItsMarkIsNamed(Charset charset, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("node.yaml"), ConfigText.GOOD, charset);

        ConfigException refused = assertThrows(ConfigException.class, () -> SkeinConfig.read(file));

        assertEquals(
                List.of(file
                        + ": zero bytes, as in UTF-16 without a byte order mark (expected: a file saved as UTF-8)"),
                refused.problems());
    }

    @Test
    void oversizedInputIsRefused() {
        assertRefused("#\n".repeat(2 << 20), "too large (expected: at most 3MiB)");
        assertRefused("a: " + "x".repeat(1 << 20), "line too long");
        assertRefused("[".repeat(100_000), "nested too deeply");
        assertRefused("a: &a [*a]", "nested too deeply");
        StringBuilder laughs = new StringBuilder("a0: &a0 x\n");
        for (int i = 1; i < 20; i++) {
            laughs.append("a%d: &a%d [%s]\n".formatted(i, i, ("*a" + (i - 1) + ", ").repeat(9)));
        }
        assertRefused(laughs.toString(), "too many values");
    }

    @Test
    void aSecretIsNeverShown() {
        Problems problems = new Problems();
        Section section = Section.root(YamlTree.parse("key: hunter2", "t"), problems, new Variables(Map.of()));

        assertTrue(section.secret(Options.API_KEY, text -> false).isEmpty());
        assertFalse(assertThrows(ConfigException.class, problems::refuseIfAny)
                .toString()
                .contains("hunter2"));
    }

    private static void assertRefused(String text, String expected) {
        String message = assertThrows(ConfigException.class, () -> parse(text)).toString();

        assertTrue(message.contains(expected), message);
    }

    private static SkeinConfig parse(String text) {
        return SkeinConfig.parse(text, "test.yaml", ENVIRONMENT);
    }
}

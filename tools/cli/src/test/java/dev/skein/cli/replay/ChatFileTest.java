package dev.skein.cli.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChatFileTest {

    @TempDir
    private Path directory;

    @Test
    void readsFieldsAndEscapes() throws Exception {
        try (ChatFile file = plain("12\troom/a\tann\tone\\ttwo\\nthree\\\\four\\r\n")) {
            assertEquals(Optional.of(new ChatMessage(1, 12, "room/a", "ann", "one\ttwo\nthree\\four\r")), file.next());
            assertEquals(Optional.empty(), file.next());
        }
    }

    @Test
    void splitsOnLineFeedsOnly() throws Exception {
        try (ChatFile file = plain("1\tr\ts\ta\rb\u2028c\n2\tr\ts\tlast")) {
            assertEquals("a\rb\u2028c", file.next().orElseThrow().text());
            assertEquals("last", file.next().orElseThrow().text());
        }
    }

    @Test
    void readsGzippedFiles() throws Exception {
        Path path = directory.resolve("chat.tsv.gz");
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(path))) {
            out.write("5\tr\ts\ttext\n".getBytes(StandardCharsets.UTF_8));
        }
        try (ChatFile file = ChatFile.open(path)) {
            assertEquals(5, file.next().orElseThrow().timeMillis());
        }
    }

    @Test
    void namesLineFieldAndValueAndGoesOnBehind() throws Exception {
        try (ChatFile file = plain("1\tr\ts\tx\nsoon\tr\ts\tx\n3\tr\ts\n4\t\ts\tx\n5\tr\ts\t\\q\n6\tr\ts\tx\n")) {
            file.next();
            assertFails(file, 2, "ts_ms", "line 2, ts_ms: \"soon\" (expected: milliseconds since 1970)");
            assertFails(
                    file,
                    3,
                    "line",
                    "line 3, line: 3 fields (expected: ts_ms, channel, sender and text, separated by tabs)");
            assertFails(
                    file,
                    4,
                    "channel",
                    "line 4, channel: \"\" (expected: 1 to 256 bytes of UTF-8 without control characters)");
            assertFails(file, 5, "text", "line 5, text: \"\\q\" (expected: only the escapes \\\\, \\t, \\n and \\r)");
            assertEquals(6, file.next().orElseThrow().line());
        }
    }

    @Test
    void refusesALineThatIsNotUtf8() throws Exception {
        Path path = directory.resolve("bad.tsv");
        Files.write(path, new byte[] {'1', '\t', 'r', '\t', 's', '\t', (byte) 0xff, '\n'});
        try (ChatFile file = ChatFile.open(path)) {
            assertFails(file, 1, "line", "line 1, line: 7 bytes (expected: UTF-8)");
        }
    }

    @Test
    void refusesASenderThatIsTooLongForAnAuthor() throws Exception {
        try (ChatFile file = plain("1\tr\t" + "s".repeat(257) + "\tx\n")) {
            String text = assertThrows(MalformedLineException.class, file::next).getMessage();
            assertTrue(text.endsWith("(expected: at most 256 bytes of UTF-8)"), text);
        }
    }

    @Test
    void refusesALineWithoutEnd() throws Exception {
        try (ChatFile file = plain("1\tr\ts\t" + "x".repeat(2 << 20) + "\n2\tr\ts\tx\n")) {
            assertFails(file, 1, "line", "line 1, line: too long (expected: at most 1MiB)");
            assertEquals(2, file.next().orElseThrow().line());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void aFileAsEditorsSaveItReadsLikeACleanOne(Charset charset) throws Exception {
        String content = "\ufeffTS_MS\tChannel\tSender\tText\r\n\r\n 12 \t lobby \t Jörg \thi 😀\t\r\n \r\n";
        try (ChatFile file = ChatFile.open(Files.writeString(directory.resolve("chat.tsv"), content, charset))) {
            assertEquals(Optional.of(new ChatMessage(3, 12, "lobby", "Jörg", "hi 😀")), file.next());
            assertEquals(Optional.empty(), file.next());
        }
    }

    @ParameterizedTest
    @CsvSource({"',', commas", ";, semicolons", "|, vertical bars", "' ', spaces"})
    void namesAnotherSeparator(String separator, String name) throws Exception {
        try (ChatFile file = plain(String.join(separator, "1", "lobby", "ann", "well, hello"))) {
            String expected = " (expected: ts_ms, channel, sender and text, separated by tabs)";
            assertFails(file, 1, "line", "line 1, line: fields separated by " + name + expected);
        }
    }

    private static void assertFails(ChatFile file, long line, String field, String message) {
        MalformedLineException bad = assertThrows(MalformedLineException.class, file::next);
        assertEquals(line, bad.line());
        assertEquals(field, bad.field());
        assertEquals(message, bad.getMessage());
    }

    private ChatFile plain(String content) throws IOException {
        Path path = directory.resolve("chat.tsv");
        Files.writeString(path, content);
        return ChatFile.open(path);
    }
}

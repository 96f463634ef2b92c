package dev.skein.cli.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Author;
import dev.skein.client.Header;
import dev.skein.client.Mentions;
import dev.skein.client.Message;
import dev.skein.client.Payload;
import dev.skein.client.Position;
import java.io.ByteArrayOutputStream;
import java.io.PrintWriter;
import java.io.Writer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class OutputTest {

    private static final byte[] FORGERY = "\u001b[2Jhi\n2  forged".getBytes(UTF_8);
    private static final byte[] BINARY = {'a', (byte) 0xff, 0};

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @Test
    void aTerminalGetsEscapedText() {
        print(StandardOutput.Kind.TERMINAL, false, message(FORGERY));

        assertEquals("1  1970-01-01T00:00:00Z  \\x1b[2Jhi\\n2  forged\n", printed.toString(UTF_8));
    }

    @Test
    void aPipeGetsThePayloadUnchanged() {
        print(StandardOutput.Kind.PIPE, false, message(FORGERY));

        assertEquals("1  1970-01-01T00:00:00Z  " + new String(FORGERY, UTF_8) + "\n", printed.toString(UTF_8));
    }

    @Test
    void rawIsExactEvenOnATerminal() {
        print(StandardOutput.Kind.TERMINAL, false, message(BINARY), "--raw", "--delimiter=\\n");

        assertArrayEquals(new byte[] {'a', (byte) 0xff, 0, '\n'}, printed.toByteArray());
    }

    @Test
    void jsonLosesNeitherBytesNorDigitsNorHeaders() {
        Message message = message(BINARY, Header.of("k", "ö\u009b"), new Header("k", Payload.of(BINARY)));

        print(StandardOutput.Kind.PIPE, true, message);

        String json = printed.toString(UTF_8);
        assertTrue(json.contains("\"epoch\":9223372036854775807,\"epochString\":\"9223372036854775807\""), json);
        assertTrue(
                json.contains("[{\"key\":\"k\",\"text\":\"ö\\u009b\"},{\"key\":\"k\",\"text\":null,\"base64\""), json);
        assertTrue(json.endsWith("],\"text\":null,\"base64\":\"Yf8A\"}\n"), json);
    }

    @Test
    void jsonNamesTheAuthor() {
        Message plain = message(BINARY);
        Author author = new Author("ann", "c", Payload.of("{}"), Payload.of(""));
        print(
                StandardOutput.Kind.PIPE,
                true,
                new Message(
                        plain.channel(),
                        plain.position(),
                        1,
                        plain.time(),
                        false,
                        Optional.empty(),
                        Optional.empty(),
                        0,
                        List.of(),
                        plain.payload(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of(author),
                        OptionalLong.empty(),
                        Mentions.NONE,
                        false));

        String json = printed.toString(UTF_8);
        assertTrue(json.contains("\"author\":{\"user\":\"ann\",\"client\":\"c\",\"info\":\"{}\""), json);
    }

    @Test
    void aCellCannotAddARow() {
        assertEquals(
                List.of("LABEL", "a\\nb"), new Output.Table("LABEL").row("a\nb").lines());
    }

    private void print(StandardOutput.Kind kind, boolean json, Message message, String... options) {
        Output output = new Output(new StandardOutput(printed, kind), new PrintWriter(Writer.nullWriter()), json);
        MessageFormat format = CommandLine.populateCommand(new MessageFormat(), options);
        format.prepare(output);
        format.print(output, message);
    }

    private static Message message(byte[] payload, Header... headers) {
        return new Message(
                "default:room",
                new Position(Long.MAX_VALUE, 1),
                1,
                Instant.EPOCH,
                false,
                Optional.empty(),
                Optional.empty(),
                0,
                List.of(headers),
                Payload.of(payload),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                OptionalLong.empty(),
                Mentions.NONE,
                false);
    }
}

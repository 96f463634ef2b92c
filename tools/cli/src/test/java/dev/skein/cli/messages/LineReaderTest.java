package dev.skein.cli.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HexFormat;
import java.util.StringJoiner;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineReaderTest {

    @ParameterizedTest
    @CsvSource({
        "61fffe006280, 61fffe006280",
        "fffe8081, fffe8081",
        "00610062, 00610062",
        "efbbbf610d0a0a620d630a, 61||620d63",
        "fffe61000d000a00f600, 61|c3b6",
        "6162636465660d0a, 616263646566"
    })
    void keepsEveryByteExceptMarksAndLineEnds(String input, String expected) throws IOException {
        LineReader reader =
                new LineReader(new ByteArrayInputStream(HexFormat.of().parseHex(input)), 6);
        StringJoiner lines = new StringJoiner("|");
        for (byte[] line = reader.next(); line != null; line = reader.next()) {
            lines.add(HexFormat.of().formatHex(line));
        }

        assertEquals(expected, lines.toString());
    }

    @Test
    void anEndlessLineIsRefused() throws IOException {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return length;
            }
        };
        LineReader reader = new LineReader(endless, 1024);

        assertEquals(
                "line 1: too long (expected: at most 1KiB)",
                assertThrows(IOException.class, reader::next).getMessage());
        assertTrue(assertThrows(IOException.class, reader::next).toString().contains("no line end within 16MiB"));
    }
}

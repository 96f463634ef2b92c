package dev.skein.core.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class PrintableTest {

    @Test
    void escapesWhatControlsATerminal() {
        String text = "a\n\r\t\u001b[2J\u007f\u009b" + (char) 0x202e;

        assertEquals("a\\n\\r\\t\\x1b[2J\\x7f\\u009b\\u202e", Printable.escape(text));
    }

    @Test
    void keepsLettersAndEmoji() {
        assertEquals("Jörg 日本 😀", Printable.escape("Jörg 日本 😀"));
    }

    @Test
    void showsInvalidBytesInHexadecimal() {
        assertEquals("a\\xffö\\xc3", Printable.escape(HexFormat.of().parseHex("61ffc3b6c3")));
    }
}

package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EmojiSpellingTest {

    @ParameterizedTest
    @CsvSource({
        "thumb, 1F44D FE0F, 1F44D",
        "heart, 2764, 2764 FE0F",
        "repeated selector, 2764 FE0F FE0F, 2764 FE0F",
        "asked for as text, 2764 FE0E, 2764 FE0E",
        "skin tone, 270C FE0F 1F3FD, 270C 1F3FD",
        "keycap, 31 20E3, 31 FE0F 20E3",
        "rainbow flag, 1F3F3 200D 1F308, 1F3F3 FE0F 200D 1F308",
        "plain text, 2B 31, 2B 31",
        "only a selector, FE0F, FE0F"
    })
    void writesTheFullyQualifiedForm(String name, String sent, String stored) {
        assertEquals(text(stored), EmojiSpelling.normalize(text(sent)), name);
        assertEquals(text(stored), EmojiSpelling.normalize(text(stored)), name);
    }

    private static String text(String codePoints) {
        StringBuilder text = new StringBuilder();
        Splitter.on(' ').split(codePoints).forEach(point -> text.appendCodePoint(Integer.parseInt(point, 16)));
        return text.toString();
    }
}

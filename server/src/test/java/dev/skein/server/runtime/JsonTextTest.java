package dev.skein.server.runtime;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"{}", " {\r\n\"a\": [1]\r\n}\r\n", "\"J\u00f6rg\"", "-1.5e3", "null", "[]"})
    void acceptsOneValue(String text) {
        assertNull(JsonText.problem(text.getBytes(UTF_8), false));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "hello",
                "\"open",
                "{} {}",
                "{}x",
                "{'a':1}",
                "[1,]",
                "NaN",
                "01",
                "\uFEFF{}",
                "\"a\nb\"",
                "[\"\\x\"]"
            })
    void refusesWhatABrowserCannotParse(String text) {
        assertNotNull(JsonText.problem(text.getBytes(UTF_8), false));
    }

    @Test
    void namesTheCause() {
        assertEquals("JSON that is not an object", JsonText.problem("[]".getBytes(UTF_8), true));
        assertEquals("bytes that are not UTF-8", JsonText.problem(new byte[] {'"', -1, '"'}, false));
        assertEquals("text with a NUL byte", JsonText.problem("{}".getBytes(UTF_16LE), false));
        assertEquals(
                "JSON nested deeper than 128 levels",
                JsonText.problem("[".repeat(200_000).getBytes(UTF_8), false));
    }
}

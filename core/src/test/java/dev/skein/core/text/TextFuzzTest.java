package dev.skein.core.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

final class TextFuzzTest {

    @FuzzTest(maxDuration = "1m")
    void aDurationSurvivesFormattingOrIsRefused(byte[] bytes) {
        Duration duration;
        try {
            duration = Durations.parse("value", new String(bytes, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException refused) {
            assertNamed(refused);
            return;
        }
        assertFalse(duration.isNegative());
        assertEquals(duration, Durations.parse("value", Durations.format(duration)));
    }

    @FuzzTest(maxDuration = "1m")
    void aSizeSurvivesFormattingOrIsRefused(byte[] bytes) {
        long size;
        try {
            size = Sizes.parse("value", new String(bytes, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException refused) {
            assertNamed(refused);
            return;
        }
        assertEquals(size, Sizes.parse("value", Sizes.format(size)));
    }

    @FuzzTest(maxDuration = "1m")
    void anyBytesAreDecodedAndEscapedOrRefused(byte[] bytes) {
        assertTrue(Printable.escape(bytes).codePoints().noneMatch(Printable::isUnsafe));
        try {
            assertTrue(TextFiles.decode(bytes, "value").length() <= bytes.length);
        } catch (IOException refused) {
            assertNamed(refused);
        }
    }

    private static void assertNamed(Exception refused) {
        assertTrue(String.valueOf(refused.getMessage()).startsWith("value:"), refused::toString);
    }
}

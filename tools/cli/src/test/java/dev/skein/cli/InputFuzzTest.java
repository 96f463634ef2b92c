package dev.skein.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import dev.skein.cli.messages.LineReader;
import dev.skein.cli.messages.Times;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;

final class InputFuzzTest {

    @FuzzTest(maxDuration = "1m")
    void anyTextIsATimeOrRefused(byte[] bytes) {
        try {
            Times.parse("--since", new String(bytes, StandardCharsets.UTF_8), Clock.systemUTC());
        } catch (IllegalArgumentException refused) {
            assertTrue(String.valueOf(refused.getMessage()).startsWith("--since: "), refused::toString);
        }
    }

    @FuzzTest(maxDuration = "1m")
    void noLineExceedsTheLimit(byte[] bytes) {
        try {
            LineReader reader = new LineReader(new ByteArrayInputStream(bytes), 64);
            for (byte[] line = reader.next(); line != null; line = reader.next()) {
                assertTrue(line.length <= 64);
            }
        } catch (IOException refused) {
            assertTrue(String.valueOf(refused.getMessage()).matches(".*(too long|not valid).*"), refused::toString);
        }
    }
}

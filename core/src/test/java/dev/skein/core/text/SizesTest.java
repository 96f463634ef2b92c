package dev.skein.core.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SizesTest {

    @ParameterizedTest
    @CsvSource({
        "0B, 0",
        "100, 100",
        "1_000, 1000",
        "10 bytes, 10",
        "256KiB, 262144",
        "64mib, 67108864",
        "1Gi, 1073741824",
        "1GB, 1000000000",
        "1gb, 1000000000",
        "512M, 512000000",
        "2k, 2000",
        "1.5 MiB, 1572864",
        "0.1KiB, 102",
        "129e6, 129000000"
    })
    void parsesTheSpellingsOfOtherTools(String text, long bytes) {
        assertEquals(bytes, Sizes.parse("bytes", text));
        assertEquals(bytes, Sizes.parse("bytes", Sizes.format(bytes)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "100Mb | can mean bits",
                "1.5 | whole number of bytes",
                "0.0001k | whole number of bytes",
                "1,000 | a size such as",
                "-1B | a size such as",
                "10% | a size such as",
                "999999999999999TiB | overflows"
            })
    void refusesWhatCouldMeanAnotherValue(String text, String expected) {
        String message = assertThrows(IllegalArgumentException.class, () -> Sizes.parse("bytes", text))
                .getMessage();

        assertTrue(message.startsWith("bytes: " + text) && message.contains(expected), message);
    }

    @Test
    void formatsInTheLargestExactUnit() {
        assertEquals("1536MiB", Sizes.format(1536L << 20));
    }
}

package dev.skein.server.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransitWindowTest {
    private static final double NANOS = 1e9;

    @ParameterizedTest
    @CsvSource({"12500, 0.1", "125000, 0.3", "125000, 2", "12500000, 0.2"})
    void aWindowThatIsConfirmedAllAtOnceSettlesAtAFewSecondsOfTheLink(double bytesPerSecond, double roundTripSeconds) {
        TransitWindow window = new TransitWindow(0);
        long now = 0;
        double busySeconds = 0;
        for (int round = 0; round < 200; round++) {
            long bytes = window.bytes(now);
            busySeconds = bytes / bytesPerSecond;
            assertTrue(busySeconds < 4.5, "round " + round + " takes " + busySeconds + " s");
            now += (long) ((busySeconds + roundTripSeconds) * NANOS);
            window.arrived(bytes, now);
        }

        assertTrue(busySeconds >= roundTripSeconds, "the link is used for only " + busySeconds + " s of each round");
        assertEquals(TransitWindow.BYTES_MIN, window.bytes(now + (long) (60 * NANOS)));
    }
}

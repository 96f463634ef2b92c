package dev.skein.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatTest {

    @ParameterizedTest
    @CsvSource({"100, 1000", "500, 5000", "1000, 5000", "2000, 6000", "5000, 15000"})
    void limitsTheWaitAfterWelcomeAndAfterARestart(int intervalMillis, int timeoutMillis) {
        VirtualClock clock = new VirtualClock();
        AtomicInteger timeouts = new AtomicInteger();
        Heartbeat heartbeat = new Heartbeat(
                clock.timers, ping -> {}, Duration.ofMillis(intervalMillis), () -> {}, timeouts::incrementAndGet);

        for (int round = 0; round < 2; round++) {
            clock.advance(Duration.ofMillis(timeoutMillis - 1));
            assertEquals(round, timeouts.get());
            clock.advance(Duration.ofMillis(1));
            assertEquals(round + 1, timeouts.get());
            heartbeat.restart();
        }
    }
}

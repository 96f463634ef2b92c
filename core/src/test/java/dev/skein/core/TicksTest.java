package dev.skein.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TicksTest {

    @ParameterizedTest
    @CsvSource({"1000, 100", "1003, 97", "1049, 51", "1050, 150", "1099, 101"})
    void theNextRunIsAtAMultipleOfThePeriodAndNotTooSoon(long now, long pause) {
        assertEquals(pause, Ticks.pauseNanos(100, now));
    }

    @Test
    void repeatsUntilTheExecutorShutsDown() throws InterruptedException {
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        CountDownLatch runs = new CountDownLatch(3);

        Ticks.repeat(thread, 0, 1, runs::countDown);

        assertTrue(runs.await(20, TimeUnit.SECONDS));
        thread.shutdown();
        assertTrue(thread.awaitTermination(20, TimeUnit.SECONDS));
    }
}

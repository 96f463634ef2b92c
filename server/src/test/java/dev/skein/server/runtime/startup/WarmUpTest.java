package dev.skein.server.runtime.startup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.PrimitiveIterator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WarmUpTest {

    @Test
    void endsWithTheFirstSecondInWhichTheCompilersAreNearlyIdle() {
        assertEquals(4, secondsWith(LongStream.of(900, 400, 101, 100, 900)));
    }

    @Test
    void anIdleNodeWaitsOneSecond() {
        assertEquals(1, secondsWith(LongStream.of(0)));
    }

    @Test
    void aSaturatedNodeDoesNotWaitForEver() {
        assertEquals(WarmUp.SECONDS_MAX, secondsWith(LongStream.generate(() -> 1_000)));
    }

    private static int secondsWith(LongStream millisPerSecond) {
        PrimitiveIterator.OfLong each = millisPerSecond.iterator();
        AtomicLong compiled = new AtomicLong(5_000);
        return WarmUp.await(compiled::get, () -> compiled.addAndGet(each.nextLong()));
    }
}

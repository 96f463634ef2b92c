package dev.skein.server.messaging.fanout;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StartPaceTest {

    private final StartPace pace = new StartPace(100, 0);

    @Test
    void letsAllSubscriptionsBeginAtOnceAndThenSomeEachSecond() {
        assertEquals(101, begun(0));
        assertEquals(50, begun(TimeUnit.SECONDS.toNanos(1)));
        assertEquals(101, begun(TimeUnit.HOURS.toNanos(1)));
    }

    private long begun(long nowNanos) {
        return IntStream.range(0, 1_000).filter(any -> pace.take(nowNanos)).count();
    }
}

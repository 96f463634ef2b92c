package dev.skein.server.messaging.presence;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.access.Caller;
import dev.skein.server.loopback.ManualLoop;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JoinRatesTest {

    private static final int TRIES = 3 * JoinRates.JOINS_AT_ONCE_MAX;

    private final ManualLoop clock = new ManualLoop();
    private final JoinRates rates = new JoinRates(clock);

    @Test
    void eachUserHasABurstAndThenARate() {
        assertEquals(JoinRates.JOINS_AT_ONCE_MAX, (double) taken(1), 1);
        assertEquals(JoinRates.JOINS_AT_ONCE_MAX, (double) taken(3), 1);

        clock.pause(1_000);

        assertEquals(JoinRates.JOINS_PER_SECOND_MAX, taken(1));
    }

    @Test
    void servicesHaveNoLimit() {
        assertEquals(TRIES, taken(Caller.SERVICE_SHARE));
    }

    private long taken(long share) {
        return IntStream.range(0, TRIES).filter(each -> rates.take(share)).count();
    }
}

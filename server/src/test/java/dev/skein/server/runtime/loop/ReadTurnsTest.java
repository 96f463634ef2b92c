package dev.skein.server.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

@SuppressWarnings("deprecation")
class ReadTurnsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final ChannelConfig config = new DefaultChannelConfig(new EmbeddedChannel());
    private final RecvByteBufAllocator.Handle connection = new ReadTurns(nanos::get).newHandle();

    @Test
    void cheapBytesAreReadUpToNettysLimit() {
        assertEquals(ReadTurns.READS_MAX, readsOfOneTurn(1_000));
    }

    @Test
    void costlyBytesEndEachTurnEarly() {
        assertEquals(2, readsOfOneTurn(ReadTurns.NANOS_MAX / 2));
        assertEquals(2, readsOfOneTurn(ReadTurns.NANOS_MAX / 2));
    }

    /** Follows the loop of a Netty channel whose socket is never empty. */
    private int readsOfOneTurn(long nanosPerRead) {
        int reads = 0;
        connection.reset(config);
        do {
            connection.attemptedBytesRead(connection.guess());
            connection.lastBytesRead(connection.attemptedBytesRead());
            connection.incMessagesRead(1);
            nanos.addAndGet(nanosPerRead);
            reads++;
        } while (connection.continueReading());
        connection.readComplete();
        return reads;
    }
}

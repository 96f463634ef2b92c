package dev.skein.server.runtime.loop;

import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the time for which an event loop reads one connection before it serves the others. Netty limits only the
 * bytes, to 1 MiB. That can be 20,000 calls, and handling them in one turn delays the heartbeats of every session.
 */
@SuppressWarnings("deprecation") // Netty deprecates the handle, but its allocators must return one.
public final class ReadTurns extends AdaptiveRecvByteBufAllocator {

    static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    /** Netty's default for sockets, which it does not apply to a configured allocator. */
    static final int READS_MAX = 16;

    private final LongSupplier nanoTime;

    public ReadTurns(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        maxMessagesPerRead(READS_MAX);
    }

    @Override
    public Handle newHandle() {
        return new DelegatingHandle(super.newHandle()) {
            private long startNanos;

            @Override
            public void reset(ChannelConfig config) {
                super.reset(config);
                startNanos = nanoTime.getAsLong();
            }

            @Override
            public boolean continueReading() {
                return super.continueReading() && nanoTime.getAsLong() - startNanos < NANOS_MAX;
            }
        };
    }
}

package dev.skein.server.runtime;

import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * Connections by address for a part that doesn't own any: one each. Nodes come and go, so a connection that is not
 * asked for is closed after a while. Its running calls end normally.
 */
public final class ChannelCache implements Function<String, ManagedChannel>, AutoCloseable {

    /** As many as a cluster may have members. Beyond it, the least recently used is closed. */
    private static final int CHANNELS_MAX = 1_024;

    private static final long UNUSED_NANOS_MAX = Duration.ofMinutes(10).toNanos();

    private final Function<String, ManagedChannel> factory;
    /** The least recently used comes first. */
    private final Map<String, Cached> channels = new LinkedHashMap<>();

    private record Cached(ManagedChannel channel, long usedNanos) {}

    public ChannelCache(Function<String, ManagedChannel> factory) {
        this.factory = factory;
    }

    @Override
    public synchronized ManagedChannel apply(String address) {
        long now = System.nanoTime();
        Cached cached = channels.remove(address);
        evict(now);
        ManagedChannel channel = cached == null ? factory.apply(address) : cached.channel;
        channels.put(address, new Cached(channel, now));
        return channel;
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(cached -> cached.channel.shutdownNow());
        channels.clear();
    }

    private void evict(long nowNanos) {
        for (Iterator<Cached> all = channels.values().iterator(); all.hasNext(); ) {
            Cached eldest = all.next();
            if (channels.size() < CHANNELS_MAX && nowNanos - eldest.usedNanos < UNUSED_NANOS_MAX) {
                return;
            }
            eldest.channel.shutdown();
            all.remove();
        }
    }
}

package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The latest round trip to each storage node, with the link's queue. It stretches timeouts on a slow link. Unlike a
 * timeout that doubles after failures, it does not delay the failover from a node that has died. Thread-safe.
 */
public final class RoundTrips {
    /** The first call on a connection also waits for the TCP, TLS and HTTP/2 handshakes. */
    private static final int PER_TIMEOUT = 5;

    private static final long TIMEOUT_NANOS_MAX = Duration.ofSeconds(15).toNanos();

    private final Map<NodeId, Long> nanos = new ConcurrentHashMap<>();

    public void measured(NodeId node, long roundTripNanos) {
        nanos.put(node, roundTripNanos);
    }

    /** For a {@link WatchedStream} to this node. */
    public LongSupplier silenceNanosMax(NodeId node) {
        return () -> timeoutNanos(node, WatchedStream.SILENCE_NANOS_MAX);
    }

    /** The usual timeout, or a longer one if the link to this node needs it. */
    public long timeoutNanos(NodeId node, long usualNanos) {
        return Math.max(usualNanos, Math.min(TIMEOUT_NANOS_MAX, PER_TIMEOUT * nanos.getOrDefault(node, 0L)));
    }
}

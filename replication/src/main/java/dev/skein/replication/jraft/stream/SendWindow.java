package dev.skein.replication.jraft.stream;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Limits the appends in flight on a stream to what the link carries in one round trip plus {@link #QUEUE_NANOS}.
 * Heartbeats and votes overtake appends only in the {@link FrameQueue}. Without this limit they would wait behind
 * socket and router buffers, which hold seconds of data on a slow link.
 *
 * <p>The writer follows each quarter of the window with a probe, which the peer answers at once. The response
 * acknowledges everything before the probe, and the bytes ahead of it divided by its round trip are the link's rate.
 * Thread-safe.
 */
final class SendWindow {

    static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    static final int BYTES_MIN = 8 << 10;

    /** Its first quarter crosses a link of 100 kbit/s before the stream counts as silent. */
    static final int BYTES_AT_START = 64 << 10;

    static final int BYTES_MAX = 32 << 20;

    /** Less room is not worth a message. */
    private static final int ROOM_BYTES_MIN = 1 << 10;

    private static final int PROBES_PER_WINDOW = 4;

    /**
     * @param through the bytes sent before it since the stream began
     * @param bytesAhead those of them that were probably still on the link
     * @param firstCall the first call with bytes between the previous probe and this one
     */
    private record Probe(long sentNanos, long through, long bytesAhead, long firstCall) {}

    private final ArrayDeque<Probe> probes = new ArrayDeque<>();
    private int bytes = BYTES_AT_START;
    private long sent;
    private long probed;
    private long acknowledged;
    private long firstCall;
    private long baseNanos = Long.MAX_VALUE;

    /** The bytes that the next message may carry; 0 while the window is full. */
    synchronized int room() {
        long free = bytes - (sent - acknowledged);
        return free < ROOM_BYTES_MIN ? 0 : (int) Math.min(free, bytes / PROBES_PER_WINDOW);
    }

    /**
     * Counts a message, and returns whether it must end with a probe. Call it also when there is nothing to send,
     * because a window that has shrunk may need one.
     *
     * @param call the first call that has bytes in the message
     */
    synchronized boolean send(long messageBytes, long call, long nowNanos) {
        if (sent == probed) {
            firstCall = call;
        }
        sent += messageBytes;
        if (sent - probed < bytes / PROBES_PER_WINDOW) {
            return false;
        }
        // Earlier messages that left without a probe between them may have arrived long ago.
        long ahead = probes.isEmpty() ? messageBytes : sent - acknowledged;
        probes.add(new Probe(nowNanos, sent, ahead, firstCall));
        probed = sent;
        return true;
    }

    /** Takes the response to the oldest probe, and returns the first call that it has advanced. */
    synchronized OptionalLong acknowledge(long nowNanos) {
        Probe probe = probes.poll();
        if (probe == null) {
            return OptionalLong.empty();
        }
        acknowledged = probe.through;
        resize(probe.bytesAhead, Math.max(1, nowNanos - probe.sentNanos));
        return OptionalLong.of(probe.firstCall);
    }

    private void resize(long bytesAhead, long roundTripNanos) {
        // A delay behind the smallest window has another cause, such as a busy peer or a longer route.
        baseNanos = bytesAhead <= BYTES_MIN ? roundTripNanos : Math.min(baseNanos, roundTripNanos);
        long targetNanos = baseNanos + QUEUE_NANOS;
        double fitting = (double) bytesAhead * targetNanos / roundTripNanos;
        // A quick probe behind few bytes is no reason to shrink, and one pause must not close the window.
        int floor = roundTripNanos <= targetNanos ? bytes : Math.max(BYTES_MIN, bytes / 2);
        int ceiling = roundTripNanos <= targetNanos ? BYTES_MAX : bytes;
        bytes = (int) Math.max(floor, Math.min(ceiling, fitting));
    }
}

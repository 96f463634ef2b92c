package dev.skein.core;

import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Limits the data in flight on a gRPC stream to what the link carries in one round trip plus {@link
 * #QUEUE_NANOS}. Without this limit, heartbeats and votes would wait behind socket and router buffers, which hold
 * seconds of data on a slow link.
 *
 * <p>The writer follows each quarter of the window, or less, with a probe, which the peer answers at once. The response
 * acknowledges everything before the probe, and the bytes ahead of it divided by its round trip are the link's rate.
 *
 * <p>A longer route looks like a queue, and would keep the window small. So when the first probe of a burst is late,
 * the writer lets the link run empty and measures the round trip again, as TCP's BBR does. Thread-safe.
 */
public final class SendWindow {

    static final long QUEUE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    static final int BYTES_MIN = 8 << 10;

    /** A node's few streams together fill a link of 1 Mbit/s for less than a second. */
    static final int BYTES_AT_START = 32 << 10;

    static final int BYTES_MAX = 32 << 20;

    /** Less room is not worth a message. */
    private static final int ROOM_BYTES_MIN = 1 << 10;

    private static final int PROBES_PER_WINDOW = 4;

    /**
     * A link that lets a burst through makes the window too large. The peer must still respond before the link counts
     * as silent, and this takes a second at 1 Mbit/s.
     */
    static final int BYTES_PER_PROBE_MAX = 128 << 10;

    /** A window that has needed no probe for this long is larger than the traffic, and the link may have slowed. */
    static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Emptying the link leaves it idle for a round trip, so it happens at most this often. */
    private static final long DRAIN_PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /**
     * @param through the bytes sent before it since the stream began
     * @param bytesAhead those of them that were probably still on the link
     * @param firstCall the first call with bytes between the previous probe and this one
     * @param alone no other probe was unanswered
     */
    private record Probe(long sentNanos, long through, long bytesAhead, long firstCall, boolean alone) {}

    private final ArrayDeque<Probe> probes = new ArrayDeque<>();
    private int bytes = BYTES_AT_START;
    private long sent;
    private long probed;
    private long acknowledged;
    private long firstCall;
    private long baseNanos = Long.MAX_VALUE;
    private long sizedNanos;
    private boolean draining;
    private OptionalLong drainedNanos = OptionalLong.empty();

    /** The bytes that the next message may carry; 0 while the window is full. */
    public synchronized int room(long nowNanos) {
        if (bytes > BYTES_AT_START && probes.isEmpty() && nowNanos - sizedNanos >= UNUSED_NANOS) {
            shrinkToTraffic(nowNanos);
        }
        if (draining) {
            return probes.isEmpty() ? ROOM_BYTES_MIN : 0;
        }
        long free = bytes - (sent - acknowledged);
        return free < ROOM_BYTES_MIN ? 0 : (int) Math.min(free, bytesPerProbe());
    }

    private int bytesPerProbe() {
        return Math.min(BYTES_PER_PROBE_MAX, bytes / PROBES_PER_WINDOW);
    }

    /** The bytes since the last probe were so few that they count as arrived. */
    private void shrinkToTraffic(long nowNanos) {
        double perPeriod = (double) (sent - probed) * UNUSED_NANOS / (nowNanos - sizedNanos);
        bytes = (int) Math.max(BYTES_AT_START, Math.min(bytes, PROBES_PER_WINDOW * perPeriod));
        probed = sent;
        acknowledged = sent;
        sizedNanos = nowNanos;
    }

    /**
     * Counts a message, and returns whether it must end with a probe. Call it also when there is nothing to send,
     * because a window that has shrunk may need one.
     *
     * @param call the first call that has bytes in the message
     */
    public synchronized boolean send(long messageBytes, long call, long nowNanos) {
        if (sent == probed) {
            firstCall = call;
        }
        sent += messageBytes;
        // The end of a full window would otherwise stay unacknowledged for another round trip.
        boolean fills = sent > probed && bytes - (sent - acknowledged) < ROOM_BYTES_MIN;
        if (draining && probes.isEmpty()) {
            draining = false;
        } else if (!fills && sent - probed < bytesPerProbe()) {
            return false;
        }
        // Earlier messages that left without a probe between them may have arrived long ago.
        long ahead = probes.isEmpty() ? messageBytes : sent - acknowledged;
        probes.add(new Probe(nowNanos, sent, ahead, firstCall, probes.isEmpty()));
        probed = sent;
        return true;
    }

    /** The bytes that wait for the response to a probe. */
    public synchronized long probedBytes() {
        return probed - acknowledged;
    }

    /** Takes the response to the oldest probe, and returns the first call that it has advanced. */
    public synchronized OptionalLong acknowledge(long nowNanos) {
        Probe probe = probes.poll();
        if (probe == null) {
            return OptionalLong.empty();
        }
        acknowledged = probe.through;
        sizedNanos = nowNanos;
        resize(probe.bytesAhead, Math.max(1, nowNanos - probe.sentNanos));
        drainIfLate(probe, nowNanos);
        return OptionalLong.of(probe.firstCall);
    }

    private void drainIfLate(Probe probe, long nowNanos) {
        if (probe.alone
                && nowNanos - probe.sentNanos > baseNanos + QUEUE_NANOS / 2
                && (drainedNanos.isEmpty() || nowNanos - drainedNanos.getAsLong() >= DRAIN_PERIOD_NANOS)) {
            draining = true;
            drainedNanos = OptionalLong.of(nowNanos);
        }
    }

    private void resize(long bytesAhead, long roundTripNanos) {
        // A delay behind the smallest window has another cause, such as a busy peer or a longer route.
        baseNanos = bytesAhead <= BYTES_MIN + ROOM_BYTES_MIN ? roundTripNanos : Math.min(baseNanos, roundTripNanos);
        long targetNanos = baseNanos + QUEUE_NANOS;
        double fitting = (double) bytesAhead * targetNanos / roundTripNanos;
        // A quick probe behind few bytes is no reason to shrink, and one pause must not close the window.
        int floor = roundTripNanos <= targetNanos ? bytes : Math.max(BYTES_MIN, bytes / 2);
        int ceiling = roundTripNanos <= targetNanos ? BYTES_MAX : bytes;
        bytes = (int) Math.max(floor, Math.min(ceiling, fitting));
    }
}

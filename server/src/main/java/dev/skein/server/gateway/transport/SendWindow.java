package dev.skein.server.gateway.transport;

import java.util.concurrent.TimeUnit;

/**
 * Limits the bytes on their way to a client to about what it received in the last second, and sizes frames for an
 * eighth of that. Without a limit, buffers in the network hold minutes of a slow link's data, and every response waits
 * behind them. On a fast link, the window doubles with each round trip. Owned by the connection's loop.
 */
final class SendWindow {

    /** Added to the measured rate, so that the window can grow. */
    static final int BYTES_MIN = 16 << 10;

    /** 160 ms at 100 kbit/s. */
    static final int FRAME_BYTES_MIN = 2 << 10;

    private static final int FRAME_BYTES_MAX = 128 << 10;
    private static final int FRAMES_PER_PERIOD = 8;
    private static final int PROBES_PER_WINDOW = 4;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Totals since the connection opened: {@code acknowledged <= probed <= sent}. */
    private long sent;

    private long probed;
    private long acknowledged;

    private long periodStartNanos;
    private long bytesInPeriod;
    private long bytesInPeriodBefore;

    SendWindow(long nowNanos) {
        periodStartNanos = nowNanos;
    }

    /** Forgets old measurements. The window shrinks only here. */
    void advance(long nowNanos) {
        long elapsedNanos = nowNanos - periodStartNanos;
        if (elapsedNanos >= PERIOD_NANOS) {
            bytesInPeriodBefore = elapsedNanos < 2 * PERIOD_NANOS ? bytesInPeriod : 0;
            bytesInPeriod = 0;
            periodStartNanos = nowNanos;
        }
    }

    boolean isOpen() {
        return sent - acknowledged < BYTES_MIN + bytesPerPeriod();
    }

    int frameBytes() {
        return (int) Math.max(FRAME_BYTES_MIN, Math.min(FRAME_BYTES_MAX, bytesPerPeriod() / FRAMES_PER_PERIOD));
    }

    void add(int bytes) {
        sent += bytes;
    }

    long sent() {
        return sent;
    }

    long acknowledged() {
        return acknowledged;
    }

    /** Whether it is time to ask the client for an acknowledgement, if so many more bytes are sent. */
    boolean needsProbe(int moreBytes) {
        return sent + moreBytes - probed >= (BYTES_MIN + bytesPerPeriod()) / PROBES_PER_WINDOW;
    }

    /** Returns the total that the client is to acknowledge. */
    long probe() {
        probed = sent;
        return probed;
    }

    /** Returns false, and changes nothing, for a total that is old or was never asked for. */
    boolean acknowledge(long total) {
        if (total <= acknowledged || total > probed) {
            return false;
        }
        bytesInPeriod += total - acknowledged;
        acknowledged = total;
        return true;
    }

    private long bytesPerPeriod() {
        return Math.max(bytesInPeriod, bytesInPeriodBefore);
    }
}

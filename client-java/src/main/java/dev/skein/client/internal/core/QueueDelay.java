package dev.skein.client.internal.core;

/** How long a stream's last timed ping waited in queues: its round trip, less the shortest one. Reads no clock. */
final class QueueDelay {
    private long timedNonce;
    private long sentNanos;
    private long shortestNanos = Long.MAX_VALUE;
    private long delayNanos;

    /** One ping is timed at a time. */
    void pinged(long nonce, long nowNanos) {
        if (timedNonce == 0) {
            timedNonce = nonce;
            sentNanos = nowNanos;
        }
    }

    void answered(long nonce, long nowNanos) {
        if (timedNonce != 0 && nonce == timedNonce) {
            timedNonce = 0;
            shortestNanos = Math.min(shortestNanos, nowNanos - sentNanos);
            delayNanos = nowNanos - sentNanos - shortestNanos;
        }
    }

    long nanos() {
        return delayNanos;
    }
}

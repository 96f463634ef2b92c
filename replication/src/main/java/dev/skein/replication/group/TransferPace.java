package dev.skein.replication.group;

import java.util.concurrent.TimeUnit;

/**
 * Lets a node give away one leadership at a time when nothing is urgent, so that the elections do not compete for the
 * receiving node. Owned by the host thread.
 */
public final class TransferPace {
    /** Just under a tick of the host. A transfer between regions ends in about this time. */
    static final long NANOS = TimeUnit.MILLISECONDS.toNanos(190);

    private long freeNanos;

    public TransferPace(long nowNanos) {
        freeNanos = nowNanos;
    }

    boolean isFree(long nowNanos) {
        return nowNanos - freeNanos >= 0;
    }

    void began(long nowNanos) {
        freeNanos = nowNanos + NANOS;
    }
}

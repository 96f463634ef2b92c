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
    private boolean hurried;

    public TransferPace(long nowNanos) {
        freeNanos = nowNanos;
    }

    /** While on, nothing waits: clients suffer for as long as this node leads. */
    public void hurry(boolean on) {
        hurried = on;
    }

    boolean isFree(long nowNanos) {
        return hurried || nowNanos - freeNanos >= 0;
    }

    void began(long nowNanos) {
        freeNanos = nowNanos + NANOS;
    }
}

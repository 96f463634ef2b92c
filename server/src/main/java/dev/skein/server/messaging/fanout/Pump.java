package dev.skein.server.messaging.fanout;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** Lets the subscriptions of one session send in turn, while the transport takes it. Owned by the session's loop. */
public final class Pump {

    /**
     * Frames of messages sent in one turn, so that sessions share the loop; as many as a session may receive in one.
     * A subscription that sends nothing does not count: on a busy loop, every further turn costs the loop's whole lag.
     */
    private static final int FRAMES_PER_TURN = 64;

    private final Executor turns;
    private final BooleanSupplier transportReady;
    private final int readsMax;
    private final int pageBytesMax;

    /** Subscriptions that may be able to send. */
    private final Set<Subscription> runnable = new LinkedHashSet<>();

    /** Subscriptions that have to read first, and wait for others to have read. */
    private final ReadQueue<Subscription> toRead = new ReadQueue<>(Subscription::shard);

    /** Those whose turn to read has come; each is runnable, and a read is kept for it. */
    private final Set<Subscription> called = new HashSet<>();

    /** Bytes of the pages that were sent since the transport was last seen ready. */
    private long unflushedBytes;

    private int reads;
    private boolean scheduled;
    private boolean closed;

    Pump(Executor turns, BooleanSupplier transportReady, int readsMax, int pageBytesMax) {
        this.turns = turns;
        this.transportReady = transportReady;
        this.readsMax = readsMax;
        this.pageBytesMax = pageBytesMax;
    }

    /** A subscription may be able to send. */
    public void add(Subscription subscription) {
        if (!closed && runnable.add(subscription)) {
            go();
        }
    }

    /** The subscription has ended. */
    public void forget(Subscription subscription) {
        runnable.remove(subscription);
        toRead.remove(subscription);
        if (called.remove(subscription)) {
            go();
        }
    }

    /** Whether a subscription may read now; {@link #hasRead} must follow. Otherwise it has its turn later: nobody passes those who wait. */
    boolean mayRead(Subscription subscription) {
        if (called.remove(subscription) || (toRead.isEmpty() && hasFreeRead())) {
            reads++;
            return true;
        }
        toRead.add(subscription);
        return false;
    }

    /**
     * A subscription has read, and has sent its page. The next read starts at once, even if the transport is not ready,
     * while the unflushed pages and the reads under way stay within {@code readsMax} full pages. On a busy loop, the
     * transport mostly waits for its flush task, and waiting with it would cost several times the loop's lag.
     */
    void hasRead(long pageBytes) {
        reads--;
        unflushedBytes = transportReady.getAsBoolean() ? 0 : unflushedBytes + pageBytes;
        if (!toRead.isEmpty() && unflushedBytes <= (long) (readsMax - reads - 1) * pageBytesMax) {
            Subscription next = toRead.take();
            called.add(next);
            serve(next);
        }
        go();
    }

    /** The transport takes more, or something new can be sent. */
    public void go() {
        if (scheduled) {
            return;
        }
        // A called subscription waits for the transport, whereas a read under way may start a queued one sooner.
        if (reads == 0 || transportReady.getAsBoolean()) {
            callReaders();
        }
        if (!runnable.isEmpty()) {
            scheduled = true;
            turns.execute(this::turn);
        }
    }

    /** Reserves the free reads for the subscriptions that wait for one. Some find their messages in the ring instead. */
    private void callReaders() {
        while (hasFreeRead() && !toRead.isEmpty()) {
            Subscription next = toRead.take();
            called.add(next);
            runnable.add(next);
        }
    }

    private boolean hasFreeRead() {
        return reads + called.size() < readsMax;
    }

    /** Whether only the transport keeps somebody from sending. */
    public boolean isHeldUp() {
        return runnable.stream().anyMatch(Subscription::hasDemand);
    }

    /** Sends no more. */
    public void close() {
        closed = true;
        runnable.clear();
        toRead.clear();
        called.clear();
    }

    private void turn() {
        scheduled = false;
        if (transportReady.getAsBoolean()) {
            unflushedBytes = 0;
        }
        int frames = 0;
        while (frames < FRAMES_PER_TURN && !runnable.isEmpty() && transportReady.getAsBoolean()) {
            if (serve(runnable.iterator().next())) {
                frames++;
            }
            callReaders();
        }
        if (transportReady.getAsBoolean()) {
            go();
        }
    }

    /** Returns whether the subscription has sent a frame; it is then queued again. */
    private boolean serve(Subscription subscription) {
        runnable.remove(subscription);
        boolean sent = subscription.pump(this);
        if (sent && !closed) {
            runnable.add(subscription);
        }
        called.remove(subscription);
        return sent;
    }
}

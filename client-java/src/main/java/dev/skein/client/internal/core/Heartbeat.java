package dev.skein.client.internal.core;

import dev.skein.proto.client.v1.Ping;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.wire.ByteProgress;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Keeps a session's stream known to be alive: pings when nothing else was sent for an interval, and gives the stream up when nothing was
 * heard for three.
 */
public final class Heartbeat {

    private static final Duration INTERVAL_DEFAULT = Duration.ofMillis(500);
    private static final int MILLIS_MIN = 10;
    private static final int INTERVALS_MAX = 3;

    /**
     * The limit until the first frame after Welcome. A new session begins with all of its subscriptions and unanswered
     * publishes, and after an outage so do all others. A client that left a node for being busy with them would only
     * bring the same work to the next one.
     */
    private static final int FIRST_INTERVALS_MAX = 10;

    /** That work takes no longer when the interval is longer. The limit still lasts at least three intervals. */
    private static final Duration FIRST_WAIT_MAX = INTERVAL_DEFAULT.multipliedBy(FIRST_INTERVALS_MAX);

    private static final int TURNS_PER_INTERVAL = 2;
    private static final int RESPONSE_TIMES_MAX = 3;

    /** Even a client that always has something to send pings this often, to report that it receives. */
    private static final long REPORT_NANOS = Duration.ofSeconds(5).toNanos();

    /** The timeout grows by this many queue delays, up to the limit. A standby would only share the congested link. */
    private static final int QUEUE_DELAYS = 4;

    private static final long QUEUE_GRACE_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private final QueueDelay queueDelay = new QueueDelay();
    private final Timers timers;
    private final Consumer<Ping> ping;
    private final Runnable overdue;
    private final Runnable silent;
    private final long intervalNanos;
    private final long turnNanos;
    private final long firstIntervalsMax;

    private Timers.Timer turn;
    private long heardNanos;

    /** Like {@code heardNanos}, but without the server's own heartbeats. */
    private long respondedNanos;

    private long sentNanos;
    private long nonce;
    private long intervalsMax;
    private boolean reportedOverdue;
    private long pingedNanos;
    private ByteProgress sinceFrame = new ByteProgress(() -> 0);
    private ByteProgress sincePing = sinceFrame;
    private Runnable progress = () -> {};
    private BooleanSupplier hurried = () -> false;

    /** Whether nothing has arrived since the ping at {@code awaitedNanos}. */
    private boolean awaitsResponse;

    private long awaitedNanos;

    /** The longest recent time from a ping to the next response. */
    private long responseNanos;

    public Heartbeat(Timers timers, Consumer<Ping> ping, Duration interval, Runnable overdue, Runnable silent) {
        this.timers = timers;
        this.ping = ping;
        this.overdue = overdue;
        this.silent = silent;
        this.intervalNanos = interval.toNanos();
        this.turnNanos = intervalNanos / TURNS_PER_INTERVAL;
        this.firstIntervalsMax =
                Math.max(INTERVALS_MAX, Math.min(FIRST_INTERVALS_MAX, FIRST_WAIT_MAX.toNanos() / intervalNanos));
        this.intervalsMax = firstIntervalsMax;
        this.heardNanos = timers.nanoTime();
        this.respondedNanos = heardNanos;
        this.sentNanos = heardNanos;
        this.pingedNanos = heardNanos;
        this.turn = timers.at(heardNanos + turnNanos, this::turn);
    }

    /** The interval for what a server has announced, where 0 stands for the default. */
    public static Duration interval(int announcedMillis) {
        return announcedMillis == 0 ? INTERVAL_DEFAULT : Duration.ofMillis(Math.max(MILLIS_MIN, announcedMillis));
    }

    /**
     * Counts the bytes of an incomplete frame as a heartbeat, because on a slow link a frame can outlast the timeout.
     *
     * @param onProgress called when such bytes have arrived
     */
    public Heartbeat counting(LongSupplier receivedBytes, Runnable onProgress) {
        sinceFrame = new ByteProgress(receivedBytes);
        sincePing = new ByteProgress(receivedBytes);
        progress = onProgress;
        return this;
    }

    /** While this holds, half an interval of silence causes a ping, and the stream is overdue once its pong is late. */
    Heartbeat hurryingWhile(BooleanSupplier condition) {
        hurried = condition;
        return this;
    }

    public void heard() {
        if (awaitsResponse) {
            awaitsResponse = false;
            responseNanos = Math.max(timers.nanoTime() - awaitedNanos, responseNanos - responseNanos / 4);
        }
        sinceFrame.reset();
        intervalsMax = INTERVALS_MAX;
        reportedOverdue = false;
        heardNanos = timers.nanoTime();
        respondedNanos = heardNanos;
    }

    /** The pong to a ping has arrived. */
    void answered(long pongNonce) {
        queueDelay.answered(pongNonce, timers.nanoTime());
    }

    /** Whether a frame is the server's own heartbeat, which it also sends when it receives nothing from this client. */
    static boolean isUnprompted(ServerFrame frame) {
        return frame.hasPong()
                && frame.getPong().getNonce() == 0
                && !frame.getPong().getReceiving();
    }

    /** Keeps the stream from timing out. It still becomes overdue unless the server answers the ping that this sends. */
    void heardUnprompted() {
        sinceFrame.reset();
        heardNanos = timers.nanoTime();
        ping(heardNanos);
    }

    /** Continues after a timeout, as if the stream had just been welcomed. */
    void restart() {
        intervalsMax = firstIntervalsMax;
        heardNanos = timers.nanoTime();
        turn = timers.at(heardNanos + turnNanos, this::turn);
    }

    public void sent() {
        sentNanos = timers.nanoTime();
    }

    public void stop() {
        turn.cancel();
    }

    private void ping(long now) {
        ping.accept(Ping.newBuilder()
                .setNonce(++nonce)
                .setReceiving(sincePing.take())
                .build());
        queueDelay.pinged(nonce, now);
        awaitedNanos = awaitsResponse ? awaitedNanos : now;
        awaitsResponse = true;
        pingedNanos = now;
        sentNanos = now;
    }

    private long untilPingNanos(long now, boolean hurries) {
        long idleNanos = sentNanos + intervalNanos - now;
        return hurries && !awaitsResponse ? Math.min(idleNanos, respondedNanos + turnNanos - now) : idleNanos;
    }

    /** A delay below the interval is jitter, and must not slow a failover. */
    private long queueGraceNanos() {
        long delayNanos = queueDelay.nanos();
        return delayNanos < intervalNanos ? 0 : Math.min(QUEUE_GRACE_NANOS_MAX, QUEUE_DELAYS * delayNanos);
    }

    private void turn() {
        long now = timers.nanoTime();
        long late = now - turn.dueNanos();
        if (late > turnNanos) {
            // This process stood still; what the server sent meanwhile may not have been read yet.
            heardNanos += late;
            respondedNanos += late;
            awaitedNanos += late;
        }
        if (sinceFrame.take()) {
            heard();
            progress.run();
        }
        long leftNanos = heardNanos + intervalsMax * intervalNanos + queueGraceNanos() - now;
        if (leftNanos <= 0) {
            silent.run();
            return;
        }
        boolean hurries = intervalsMax == INTERVALS_MAX && hurried.getAsBoolean();
        if (untilPingNanos(now, hurries) <= 0 || now - pingedNanos >= REPORT_NANOS) {
            ping(now);
        }
        long untilOverdueNanos = respondedNanos + (intervalsMax - 1) * intervalNanos - now;
        if (hurries && awaitsResponse) {
            long lateNanos = Math.max(turnNanos, RESPONSE_TIMES_MAX * responseNanos);
            untilOverdueNanos = Math.min(untilOverdueNanos, awaitedNanos + lateNanos - now);
        }
        long untilNextNanos = untilOverdueNanos > 0 ? untilOverdueNanos : leftNanos;
        long untilPingNanos = untilPingNanos(now, hurries);
        turn = timers.at(now + Math.min(Math.min(turnNanos, untilPingNanos), untilNextNanos), this::turn);
        if (untilOverdueNanos <= 0 && !reportedOverdue) {
            reportedOverdue = true;
            overdue.run();
        }
    }
}

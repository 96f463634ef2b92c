package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import dev.skein.core.Ticks;
import dev.skein.proto.replication.v1.Beat;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.disk.DiskFitness;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends a stream's beats. While groups sleep on the stream, beats replace their heartbeats. While a group with distant
 * voters is awake, they are more frequent than heartbeats, for the peer's {@link FailureDetector}. Each beat says when
 * the next one follows. Thread-safe.
 */
final class BeatSender {
    private static final long NONE = Long.MAX_VALUE;

    private final ScheduledExecutorService timer;
    private final DiskFitness disk;
    private final Beats beats;
    private final BiConsumer<RaftMessage, InvokeCallback> stream;

    // Guarded by the monitor.
    private long asleepIntervalNanos = NONE;
    private long awakeIntervalNanos = NONE;
    private long awakeUntilNanos = System.nanoTime();
    private long intervalNanos = NONE;

    /** Counts the restarts. A scheduled beat of an earlier series is dropped. */
    private long series;

    BeatSender(
            ScheduledExecutorService timer,
            DiskFitness disk,
            Beats beats,
            BiConsumer<RaftMessage, InvokeCallback> stream) {
        this.timer = timer;
        this.disk = disk;
        this.beats = beats;
        this.stream = stream;
    }

    /**
     * A group with this heartbeat interval has begun to sleep. The first beat leaves at once: the follower holds the
     * response to the last heartbeat, and two intervals without a response can be a whole election timeout.
     */
    synchronized void sendEvery(long nanos) {
        asleepIntervalNanos = Math.min(asleepIntervalNanos, nanos);
        restartIfSlowerThan(nanos);
    }

    /** A group is awake, and wants beats at this interval for some time. */
    synchronized void sendEvery(long nanos, long forNanos) {
        awakeIntervalNanos = Math.min(awakeIntervalNanos, nanos);
        awakeUntilNanos = System.nanoTime() + forNanos;
        restartIfSlowerThan(nanos);
    }

    private void restartIfSlowerThan(long nanos) {
        if (nanos < intervalNanos) {
            intervalNanos = nanos;
            schedule(++series, 0);
        }
    }

    private void schedule(long ofSeries, long delayNanos) {
        try {
            timer.schedule(() -> due(ofSeries), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // The links are closed.
        }
    }

    private void due(long ofSeries) {
        long nextNanos;
        synchronized (this) {
            if (ofSeries != series) {
                return;
            }
            nextNanos = scheduleNext();
        }
        if (disk.mayLead()) {
            Beat beat = Beat.newBuilder()
                    .setNextMillis(nextNanos == NONE ? 0 : (int) TimeUnit.NANOSECONDS.toMillis(nextNanos))
                    .build();
            stream.accept(
                    new RaftMessage(LinkFrame.Kind.BEAT, "", beat.toByteString()),
                    new Acknowledgement(beats, System.nanoTime()));
        }
    }

    private long scheduleNext() {
        if (beats.sleeping() == 0) {
            asleepIntervalNanos = NONE;
        }
        if (System.nanoTime() - awakeUntilNanos >= 0) {
            awakeIntervalNanos = NONE;
        }
        intervalNanos = Math.min(asleepIntervalNanos, awakeIntervalNanos);
        if (intervalNanos != NONE) {
            schedule(series, Ticks.untilNextNanos(intervalNanos, Ticks.nanos()));
        }
        return intervalNanos;
    }

    private record Acknowledgement(Beats beats, long sentNanos) implements InvokeCallback {
        @Override
        public void complete(@Nullable Object response, @Nullable Throwable failure) {
            if (response instanceof ErrorResponse status && status.getErrorCode() == 0) {
                beats.record(sentNanos);
            }
        }

        @Override
        public Executor executor() {
            return Runnable::run;
        }
    }
}

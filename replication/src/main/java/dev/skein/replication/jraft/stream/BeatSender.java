package dev.skein.replication.jraft.stream;

import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.ByteString;
import dev.skein.core.Ticks;
import dev.skein.proto.replication.v1.LinkFrame;
import dev.skein.replication.disk.DiskFitness;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Sends a stream's beats while groups sleep on it, at the shortest of their heartbeat intervals. Thread-safe. */
final class BeatSender {

    private static final RaftMessage BEAT = new RaftMessage(LinkFrame.Kind.BEAT, "", ByteString.EMPTY);

    private final ScheduledExecutorService timer;
    private final DiskFitness disk;
    private final Beats beats;
    private final BiConsumer<RaftMessage, InvokeCallback> stream;

    // Guarded by the monitor.
    private long intervalNanos = Long.MAX_VALUE;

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
        if (nanos < intervalNanos) {
            intervalNanos = nanos;
            schedule(nanos, 0);
        }
    }

    private void schedule(long nanos, long delayNanos) {
        try {
            timer.schedule(() -> due(nanos), delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            // The links are closed.
        }
    }

    private void due(long nanos) {
        if (continues(nanos) && disk.mayLead()) {
            stream.accept(BEAT, new Acknowledgement(beats, System.nanoTime()));
        }
    }

    /** A series of beats ends when a faster one has replaced it, or when no group sleeps. */
    private synchronized boolean continues(long nanos) {
        if (nanos != intervalNanos) {
            return false;
        }
        if (beats.sleeping() == 0) {
            intervalNanos = Long.MAX_VALUE;
            return false;
        }
        schedule(nanos, Ticks.untilNextNanos(nanos, Ticks.nanos()));
        return true;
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

package dev.skein.server.peer.locate;

import dev.skein.core.TimeSource;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.ByteProgress;
import dev.skein.wire.SocketBytes;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A long-lived stream to another node, with a watchdog: a silent network would keep it open for minutes. A subclass
 * sends a heartbeat on each {@link #tick}, or gives the stream up if it {@link #isSilent}. The owner serializes its
 * calls with its own lock; the callbacks come without that lock.
 */
public abstract class WatchedStream<Q, R> implements StreamObserver<R> {

    /** Three ticks. */
    public static final long SILENCE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(1_500);

    protected static final long TICK_MILLIS = 500;

    private final Loop loop;
    private final TimeSource time;
    private final LongSupplier silenceNanosMax;
    private @Nullable StreamObserver<Q> out;
    private volatile long silentSinceNanos;
    private volatile boolean tickPending;
    private volatile ByteProgress arriving = new ByteProgress(() -> 0);

    protected WatchedStream(Loop loop, TimeSource time) {
        this(loop, time, () -> SILENCE_NANOS_MAX);
    }

    /** @param silenceNanosMax see {@link RoundTrips#silenceNanosMax} */
    protected WatchedStream(Loop loop, TimeSource time, LongSupplier silenceNanosMax) {
        this.silenceNanosMax = silenceNanosMax;
        this.loop = loop;
        this.time = time;
        this.silentSinceNanos = time.nanoTime();
    }

    protected abstract void received(R response);

    /** The peer or the transport has ended the stream. */
    protected abstract void ended();

    /** Runs on the loop, one interval after {@link #watch}. */
    protected abstract void tick();

    /** Starts the call, which may end at once, on this thread. */
    public final void start(Function<StreamObserver<R>, StreamObserver<Q>> call) {
        out = call.apply(this);
    }

    /** Lets the connection's bytes count as a heartbeat: on a slow link, a response can outlast the timeout. */
    public final void countBytesOf(Channel channel) {
        arriving = new ByteProgress(SocketBytes.counter(channel));
    }

    public final void send(Q request) {
        Objects.requireNonNull(out).onNext(request);
    }

    /** Schedules a tick, unless one is pending. */
    public final void watch() {
        if (!tickPending) {
            tickPending = true;
            long lateNanos = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(2 * TICK_MILLIS);
            loop.schedule(TICK_MILLIS, () -> {
                tickPending = false;
                if (time.nanoTime() - lateNanos > 0) {
                    // This process was paused, which is not the peer's fault.
                    resetSilence();
                }
                if (arriving.take()) {
                    resetSilence();
                }
                tick();
            });
        }
    }

    public final void resetSilence() {
        arriving.reset();
        silentSinceNanos = time.nanoTime();
    }

    public final long silenceNanos() {
        return time.nanoTime() - silentSinceNanos;
    }

    public final boolean isSilent() {
        return silenceNanos() > silenceNanosMax.getAsLong();
    }

    public final void cancel() {
        try {
            if (out != null) {
                out.onError(Status.CANCELLED.asRuntimeException());
            }
        } catch (RuntimeException alreadyEnded) {
            // Nothing is left to cancel.
        }
    }

    @Override
    public final void onNext(R response) {
        resetSilence();
        received(response);
    }

    @Override
    public final void onError(Throwable failure) {
        ended();
    }

    @Override
    public final void onCompleted() {
        ended();
    }
}

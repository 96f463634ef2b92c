package dev.skein.client.internal.grpc;

import dev.skein.client.internal.core.Timers;
import dev.skein.wire.ArrivingBytes;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Cancels an attempt once no bytes of its response have arrived for a while. A fixed timeout would cut off a large page
 * on a slow link, and each repetition too. Owned by the client's loop.
 */
final class ResponseTimeout {

    private final Timers timers;
    private final Duration idleMax;
    private final Context.CancellableContext context = Context.current().withCancellation();
    private Timers.Timer timer;
    private volatile long arrivedNanos;

    ResponseTimeout(Timers timers, Duration idleMax) {
        this.timers = timers;
        this.idleMax = idleMax;
        this.arrivedNanos = timers.nanoTime();
        this.timer = timers.in(idleMax, this::check);
    }

    /** Starts the attempt, which must make its call on the channel that it is given. */
    void start(Channel channel, Consumer<Channel> attempt) {
        ArrivingBytes arriving = new ArrivingBytes(() -> arrivedNanos = timers.nanoTime());
        context.run(() -> attempt.accept(ClientInterceptors.intercept(channel, arriving)));
    }

    /** Call it once the attempt has ended. */
    void close() {
        timer.cancel();
        context.close();
    }

    private void check() {
        long dueNanos = arrivedNanos + idleMax.toNanos();
        if (dueNanos - timers.nanoTime() > 0) {
            timer = timers.at(dueNanos, this::check);
        } else {
            context.cancel(new TimeoutException("no response for " + idleMax.toSeconds() + " s"));
        }
    }
}

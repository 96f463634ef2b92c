package dev.skein.client.internal.stream;

import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.Timers;
import dev.skein.core.Backoff;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one server stream open on the session's connection, whose heartbeat covers it. It opens the stream again after
 * a failure and on each new connection, and asks for one response at a time. It belongs to the loop.
 */
public abstract class ReopeningStream<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(ReopeningStream.class);

    /** A call that lasted this long resets the backoff. */
    private static final Duration HELD_LONG_ENOUGH = Duration.ofSeconds(2);

    protected final StreamContext context;

    private final MethodDescriptor<Q, R> method;
    private final ReopeningStreams streams;
    private final Backoff backoff;
    private @Nullable Channel connection;
    private @Nullable Call call;
    private Timers.@Nullable Timer retry;
    private boolean over;

    protected ReopeningStream(MethodDescriptor<Q, R> method, ReopeningStreams streams) {
        this.method = method;
        this.streams = streams;
        this.context = streams.context();
        this.backoff = Backoff.withEqualJitter(Duration.ofMillis(50), Duration.ofSeconds(2), context.random());
    }

    /** Called once, before the first request. */
    protected void started() {}

    /** The request of the next call. */
    protected abstract Q request();

    /** Whether the receiver can take a response. Call {@link #pull} when this becomes true. */
    protected abstract boolean hasRoom();

    protected abstract void receive(R response);

    /** Whether a failure ends the stream. After any other, it is opened again. */
    protected boolean isFinal(SkeinException cause) {
        return cause.advice() == RetryAdvice.NEVER;
    }

    /** Called once. There is no cause if the application has closed the stream. */
    protected abstract void ended(Optional<SkeinException> cause);

    /** Asks for the next response if the receiver can take it. */
    public final void pull() {
        if (call != null && !call.requested && hasRoom()) {
            call.requested = true;
            call.stream.request(1);
        }
    }

    public final void end(Optional<SkeinException> cause) {
        if (!over) {
            over = true;
            cancel();
            streams.remove(this);
            ended(cause);
        }
    }

    final void moveTo(@Nullable Channel session) {
        connection = session;
        open();
    }

    private void open() {
        cancel();
        if (connection != null && !over) {
            call = new Call(connection);
            call.stream.start(call, new Metadata());
            call.stream.sendMessage(request());
            call.stream.halfClose();
            pull();
        }
    }

    private void cancel() {
        if (retry != null) {
            retry.cancel();
            retry = null;
        }
        if (call != null) {
            call.stream.cancel("the client leaves this stream", null);
            call = null;
        }
    }

    private void failed(SkeinException cause, long openNanos) {
        if (isFinal(cause)) {
            end(Optional.of(cause));
            return;
        }
        if (openNanos > HELD_LONG_ENOUGH.toNanos()) {
            backoff.reset();
        }
        LOG.debug("Lost a stream of {}: {}", method.getBareMethodName(), cause.getMessage());
        retry = context.timers().in(backoff.next(), this::open);
    }

    private final class Call extends ClientCall.Listener<R> {
        private final ClientCall<Q, R> stream;
        private final long openedNanos = context.timers().nanoTime();
        private boolean requested;

        Call(Channel channel) {
            this.stream = channel.newCall(method, CallOptions.DEFAULT);
        }

        @Override
        public void onMessage(R response) {
            context.loop().execute(() -> {
                if (call == this) {
                    requested = false;
                    receive(response);
                    pull();
                }
            });
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            context.loop().execute(() -> {
                if (call == this) {
                    call = null;
                    failed(Failures.ofStream(status, trailers), context.timers().nanoTime() - openedNanos);
                }
            });
        }
    }
}

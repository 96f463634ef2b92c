package dev.skein.client.internal.pattern;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.Timers;
import dev.skein.client.internal.grpc.Responses;
import dev.skein.core.Backoff;
import dev.skein.proto.client.v1.PatternsGrpc;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribePatternResponse;
import dev.skein.wire.PatternToken;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one pattern subscription open on the session's connection, whose heartbeat covers it. After a failure it
 * resumes behind the last response that it received. It belongs to the loop.
 */
final class PatternStream {
    private static final Logger LOG = LoggerFactory.getLogger(PatternStream.class);
    private static final MethodDescriptor<SubscribePatternRequest, SubscribePatternResponse> METHOD =
            Responses.aliased(PatternsGrpc.getSubscribePatternMethod(), SubscribePatternResponse.parser());

    private final SubscribePatternRequest request;
    private final RunningPatternSubscription subscription;
    private final Executor loop;
    private final Timers timers;
    private final Backoff backoff;
    private @Nullable Channel connection;
    private @Nullable Call call;
    private @Nullable PatternCursor received;
    private Timers.@Nullable Timer retry;
    private boolean ended;

    PatternStream(
            SubscribePatternRequest request,
            RunningPatternSubscription subscription,
            Executor loop,
            Timers timers,
            RandomGenerator random) {
        this.request = request;
        this.subscription = subscription;
        this.loop = loop;
        this.timers = timers;
        this.backoff = Backoff.withEqualJitter(Duration.ofMillis(50), Duration.ofSeconds(2), random);
    }

    /** The session has this connection now, or none. */
    void moveTo(@Nullable Channel session) {
        connection = session;
        open();
    }

    /** Asks for the next response if the listener's buffer has room for it. */
    void pull() {
        if (call != null && !call.requested && subscription.hasRoom()) {
            call.requested = true;
            call.stream.request(1);
        }
    }

    void end(Optional<SkeinException> cause) {
        if (!ended) {
            ended = true;
            cancel();
            subscription.ended(cause);
        }
    }

    private void open() {
        cancel();
        if (connection == null || ended) {
            return;
        }
        call = new Call(connection);
        call.stream.start(call, new Metadata());
        call.stream.sendMessage(
                received == null
                        ? request
                        : request.toBuilder().setResumeToken(received.token()).build());
        call.stream.halfClose();
        pull();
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

    private void receive(SubscribePatternResponse response) {
        if (response.hasStarted()) {
            Optional<PatternToken> token = PatternToken.decode(response.getResumeToken());
            if (token.isEmpty()) {
                end(Optional.of(violation("resume_token: unreadable (expected: a pattern's token)")));
                return;
            }
            received = new PatternCursor(token.get());
            subscription.start(token.get());
        } else if (response.hasEvents()) {
            int shard = response.getEvents().getShard();
            if (received == null || !received.hasShard(shard)) {
                end(Optional.of(violation("shard: " + shard + " (expected: one of the token's)")));
                return;
            }
            received.advance(shard, response.getEvents().getThrough());
            subscription.put(response);
        } else if (response.hasCaughtUp()) {
            subscription.put(response);
        }
        pull();
    }

    private void failed(SkeinException cause, long openNanos) {
        if (isFinal(cause)) {
            end(Optional.of(cause));
            return;
        }
        if (openNanos > TimeUnit.SECONDS.toNanos(2)) {
            backoff.reset();
        }
        LOG.debug("The subscription to {} lost its stream: {}", request.getPattern(), cause.getMessage());
        retry = timers.in(backoff.next(), this::open);
    }

    /** A node that does not know a namespace from which messages were delivered is only behind. */
    private boolean isFinal(SkeinException cause) {
        return switch (cause.reason()) {
            case POSITION_LOST, WRONG_EPOCH, FUTURE_POSITION -> true;
            case NAMESPACE_RESTORING -> received == null;
            case UNKNOWN_NAMESPACE -> received == null || cause.metadata().containsKey("deleted");
            default -> cause.advice() == RetryAdvice.NEVER;
        };
    }

    private static SkeinException violation(String text) {
        return new SkeinException(Reason.PROTOCOL_VIOLATION, text, RetryAdvice.NEVER, Map.of());
    }

    private final class Call extends ClientCall.Listener<SubscribePatternResponse> {
        private final ClientCall<SubscribePatternRequest, SubscribePatternResponse> stream;
        private final long openedNanos = timers.nanoTime();
        private boolean requested;

        Call(Channel channel) {
            this.stream = channel.newCall(METHOD, CallOptions.DEFAULT);
        }

        @Override
        public void onMessage(SubscribePatternResponse response) {
            loop.execute(() -> {
                if (call == this) {
                    requested = false;
                    receive(response);
                }
            });
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> {
                if (call == this) {
                    call = null;
                    failed(Failures.ofStream(status, trailers), timers.nanoTime() - openedNanos);
                }
            });
        }
    }
}

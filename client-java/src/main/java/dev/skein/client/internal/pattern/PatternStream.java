package dev.skein.client.internal.pattern;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.grpc.Responses;
import dev.skein.client.internal.stream.ReopeningStream;
import dev.skein.client.internal.stream.ReopeningStreams;
import dev.skein.proto.client.v1.PatternsGrpc;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import dev.skein.proto.client.v1.SubscribePatternResponse;
import dev.skein.wire.PatternToken;
import io.grpc.MethodDescriptor;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The stream of one pattern subscription. It resumes behind the last response that it received. */
final class PatternStream extends ReopeningStream<SubscribePatternRequest, SubscribePatternResponse> {
    private static final MethodDescriptor<SubscribePatternRequest, SubscribePatternResponse> METHOD =
            Responses.aliased(PatternsGrpc.getSubscribePatternMethod(), SubscribePatternResponse.parser());

    private final SubscribePatternRequest request;
    private final RunningPatternSubscription subscription;
    private @Nullable PatternCursor received;

    PatternStream(SubscribePatternRequest request, RunningPatternSubscription subscription, ReopeningStreams streams) {
        super(METHOD, streams);
        this.request = request;
        this.subscription = subscription;
    }

    @Override
    protected void started() {
        context.counters().subscriptions.incrementAndGet();
    }

    @Override
    protected SubscribePatternRequest request() {
        return received == null
                ? request
                : request.toBuilder().setResumeToken(received.token()).build();
    }

    @Override
    protected boolean hasRoom() {
        return subscription.hasRoom();
    }

    @Override
    protected void ended(Optional<SkeinException> cause) {
        context.counters().subscriptions.decrementAndGet();
        subscription.ended(cause);
    }

    @Override
    protected void receive(SubscribePatternResponse response) {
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
    }

    /** A node that does not know a namespace from which messages were delivered is only behind. */
    @Override
    protected boolean isFinal(SkeinException cause) {
        return switch (cause.reason()) {
            case POSITION_LOST, WRONG_EPOCH, FUTURE_POSITION -> true;
            case NAMESPACE_RESTORING -> received == null;
            case UNKNOWN_NAMESPACE -> received == null || cause.metadata().containsKey("deleted");
            default -> super.isFinal(cause);
        };
    }

    private static SkeinException violation(String text) {
        return new SkeinException(Reason.PROTOCOL_VIOLATION, text, RetryAdvice.NEVER, Map.of());
    }
}

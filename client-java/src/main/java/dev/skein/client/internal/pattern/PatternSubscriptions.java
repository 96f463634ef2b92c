package dev.skein.client.internal.pattern;

import com.google.protobuf.ByteString;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.SkeinException;
import dev.skein.client.StartPoint;
import dev.skein.client.SubscribeOptions;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.SubscribePatternRequest;
import io.grpc.Channel;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The pattern subscriptions of one client. {@link #subscribe} is thread-safe; the rest belongs to the loop. */
public final class PatternSubscriptions {
    private final PatternContext context;
    private final Predicate<Runnable> offer;
    private final Set<RunningPatternSubscription> running = new HashSet<>();
    private @Nullable Channel connection;

    /** @param offer queues a task for the loop, and returns false once the client is closed */
    public PatternSubscriptions(PatternContext context, Predicate<Runnable> offer) {
        this.context = context;
        this.offer = offer;
    }

    public PatternSubscription subscribe(String pattern, SubscribeOptions options, PatternListener listener) {
        RunningPatternSubscription subscription = new RunningPatternSubscription(
                request(pattern, options.start()), options, listener, context, this::remove);
        boolean accepted = offer.test(() -> {
            running.add(subscription);
            context.counters().subscriptions.incrementAndGet();
            subscription.stream().moveTo(connection);
        });
        if (!accepted) {
            throw new IllegalStateException("the client was closed");
        }
        return subscription;
    }

    /** The session has this connection now, or none. */
    public void moveTo(@Nullable Channel session) {
        connection = session;
        running.forEach(subscription -> subscription.stream().moveTo(session));
    }

    public void close(SkeinException cause) {
        List.copyOf(running).forEach(subscription -> subscription.stream().end(Optional.of(cause)));
    }

    private void remove(RunningPatternSubscription subscription) {
        running.remove(subscription);
        context.counters().subscriptions.decrementAndGet();
    }

    private static SubscribePatternRequest request(String pattern, StartPoint start) {
        boolean qualified = pattern.contains(":") || pattern.equals("*");
        String full = qualified ? pattern : ChannelName.DEFAULT_NAMESPACE + ":" + pattern;
        SubscribePatternRequest.Builder request = SubscribePatternRequest.newBuilder()
                .setPattern(ChannelPattern.parseInNamespace(full).toString())
                .setOmitTokens(true);
        switch (start) {
            case StartPoint.Resume resume ->
                request.setResumeToken(ByteString.copyFrom(resume.token().toByteArray()));
            case StartPoint.Since since -> request.setSinceMs(since.time().toEpochMilli());
            case StartPoint.AtSerial at when at.serial() == 1 -> request.setEarliest(true);
            case null, default ->
                Checks.check(
                        start instanceof StartPoint.Latest,
                        "start",
                        start,
                        "for a pattern: latest, earliest, a time or a resume token");
        }
        return request.build();
    }
}

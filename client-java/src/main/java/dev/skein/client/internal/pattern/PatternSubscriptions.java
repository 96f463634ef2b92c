package dev.skein.client.internal.pattern;

import com.google.protobuf.ByteString;
import dev.skein.client.PatternListener;
import dev.skein.client.PatternSubscription;
import dev.skein.client.StartPoint;
import dev.skein.client.SubscribeOptions;
import dev.skein.client.internal.stream.ReopeningStreams;
import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.proto.client.v1.SubscribePatternRequest;

/** Starts pattern subscriptions. Thread-safe. */
public final class PatternSubscriptions {
    private PatternSubscriptions() {}

    public static PatternSubscription subscribe(
            ReopeningStreams streams, String pattern, SubscribeOptions options, PatternListener listener) {
        var subscription =
                new RunningPatternSubscription(request(pattern, options.start()), options, listener, streams);
        streams.open(subscription.stream());
        return subscription;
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

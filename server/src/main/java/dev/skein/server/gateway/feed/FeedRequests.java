package dev.skein.server.gateway.feed;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.feed.Feed.FeedPosition;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.Targets;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.wire.Errors;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Channels that a client without an SDK asks for by one connection. Runs on its event loop. */
public final class FeedRequests {

    private static final String LAST_EVENT_ID = "Last-Event-ID";

    private final EdgeSessions sessions;

    /** Waits for what comes, to answer the connection's request. */
    private @Nullable Feed polling;

    public FeedRequests(EdgeSessions sessions) {
        this.sessions = sessions;
    }

    public boolean isPolling() {
        return polling != null;
    }

    /** The connection is gone. */
    public void end() {
        if (polling != null) {
            polling.end();
        }
    }

    /** A response without an end; from where the client was when its connection broke. */
    public void events(ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target) {
        Optional<String> after = Optional.ofNullable(request.headers().get(LAST_EVENT_ID))
                .filter(id -> !id.isEmpty())
                .or(() -> Targets.text(target, "after"));
        EventResponse response =
                new EventResponse(context, request, sessions.parts().random());
        checked(context, request, target, after, response::refuse, (caller, channel, position) -> {
            EventSink sink = new EventSink(response, sessions.parts().time());
            Feed feed = sessions.add(loop -> new Feed(sessions, loop, sink, caller, channel));
            polling = feed;
            sink.attach(feed);
            feed.open(position);
        });
    }

    /** One answer, as soon as there is something. */
    public void poll(ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target) {
        checked(
                context,
                request,
                target,
                Targets.text(target, "after"),
                refusal -> Answers.send(
                        context,
                        request,
                        PollSink.status(refusal),
                        Errors.shortName(refusal.getReason()) + ": " + refusal.getText()),
                (caller, channel, position) -> poll(context, request, caller, channel, position));
    }

    /** Begins a feed. */
    private interface Begin {
        void from(@Nullable Caller caller, String channel, Optional<FeedPosition> position);
    }

    private void checked(
            ChannelHandlerContext context,
            FullHttpRequest request,
            QueryStringDecoder target,
            Optional<String> after,
            Consumer<Error> refuse,
            Begin begin) {
        String channel = Targets.text(target, "channel").orElse("");
        Optional<FeedPosition> position = after.flatMap(FeedPosition::parse);
        if (channel.isEmpty()) {
            Answers.badRequest(context, request, "channel: missing (expected: a channel)");
        } else if (after.isPresent() && position.isEmpty()) {
            Answers.badRequest(
                    context,
                    request,
                    "after: " + after.get() + " (expected: the id of an event, or the position from a poll)");
        } else {
            admitted(request, target, refuse, caller -> begin.from(caller, channel, position));
        }
    }

    private void poll(
            ChannelHandlerContext context,
            FullHttpRequest request,
            @Nullable Caller caller,
            String channel,
            Optional<FeedPosition> position) {
        PollSink sink = new PollSink(
                (status, text) -> {
                    polling = null;
                    Answers.send(context, request, status, text);
                },
                position,
                sessions.parts().time());
        Feed feed = sessions.add(loop -> new Feed(sessions, loop, sink, caller, channel));
        polling = feed;
        sink.attach(feed);
        feed.open(position);
    }

    /** Goes on with whose request it is, null where access isn't controlled; or answers that it may not be asked. */
    private void admitted(
            FullHttpRequest request,
            QueryStringDecoder target,
            Consumer<Error> refuse,
            Consumer<@Nullable Caller> then) {
        Optional<AccessControl> access = sessions.parts().access();
        if (access.isEmpty()) {
            then.accept(null);
            return;
        }
        String credential = Targets.text(target, "token")
                .map(token -> "Bearer " + token)
                .orElseGet(() -> request.headers().get(HttpHeaderNames.AUTHORIZATION));
        AccessVerdict verdict = access.get().authenticate(credential);
        Error refusal = null;
        if (verdict instanceof AccessVerdict.Granted granted) {
            Caller caller = access.get().caller(granted.grant(), access.get().newConnection());
            refusal = caller.openStream();
            if (refusal == null) {
                then.accept(caller);
            }
        } else if (verdict instanceof AccessVerdict.Refused refused) {
            refusal = refused.error();
        }
        if (refusal != null) {
            refuse.accept(refusal);
        }
    }
}

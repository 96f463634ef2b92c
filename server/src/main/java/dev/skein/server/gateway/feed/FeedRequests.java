package dev.skein.server.gateway.feed;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessVerdict;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.feed.Feed.FeedPosition;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.hook.Hook;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.SocketBuffers;
import dev.skein.server.gateway.http.Targets;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.transport.SlicedReads;
import dev.skein.wire.Errors;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Channels that a client without an SDK asks for by one connection. Runs on its event loop. */
public final class FeedRequests {

    private static final String LAST_EVENT_ID = "Last-Event-ID";
    private static final List<String> OF_POLL = List.of("channel", "after", "token");
    private static final List<String> OF_EVENTS = List.of("channel", "after", "token", "envelope");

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
        if (refusedStray(context, request, target, OF_EVENTS)) {
            return;
        }
        Optional<String> after = Optional.ofNullable(request.headers().get(LAST_EVENT_ID))
                .filter(id -> !id.isEmpty())
                .or(() -> Targets.text(target, "after"));
        String envelope = Targets.text(target, "envelope").orElse("false");
        if (!envelope.equals("true") && !envelope.equals("false")) {
            Answers.badRequest(context, request, Checks.text("envelope", Printable.excerpt(envelope), "true or false"));
            return;
        }
        EventResponse response =
                new EventResponse(context, request, sessions.parts().random());
        checked(context, request, target, after, response::refuse, (channel, position) -> {
            EventSink sink = new EventSink(response, sessions.parts().time(), envelope.equals("true"));
            Feed feed = add(context, sink, "events", request, channel);
            sink.attach(feed);
            return feed;
        });
    }

    /** One answer, as soon as there is something. */
    public void poll(ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target) {
        if (refusedStray(context, request, target, OF_POLL)) {
            return;
        }
        checked(
                context,
                request,
                target,
                Targets.text(target, "after"),
                refusal -> Answers.send(
                        context,
                        request,
                        EventResponse.status(refusal),
                        Errors.shortName(refusal.getReason()) + ": " + refusal.getText()),
                (channel, position) -> poll(context, request, channel, position));
    }

    private static boolean refusedStray(
            ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target, List<String> known) {
        String stray = Targets.stray(target, known);
        if (stray != null) {
            Answers.badRequest(context, request, stray);
        }
        return stray != null;
    }

    /** Creates a feed that is not open yet. */
    private interface Begin {
        Feed from(String channel, Optional<FeedPosition> position);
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
            admitted(request, target, refuse, () -> begin.from(channel, position), position);
        }
    }

    private Feed poll(
            ChannelHandlerContext context, FullHttpRequest request, String channel, Optional<FeedPosition> position) {
        PollSink sink = new PollSink(
                (status, text) -> {
                    Feed answered = polling;
                    polling = null;
                    if (answered != null) {
                        SlicedReads.of(context).ifPresent(reads -> reads.chargeTo(answered.connectionShare()));
                    }
                    Answers.send(context, request, status, text);
                },
                position,
                sessions.parts().time());
        Feed feed = add(context, sink, "poll", request, channel);
        sink.attach(feed);
        return feed;
    }

    /** Creates the feed and opens it for whose request it is, or answers that it may not be asked. */
    private void admitted(
            FullHttpRequest request,
            QueryStringDecoder target,
            Consumer<Error> refuse,
            Supplier<Feed> feed,
            Optional<FeedPosition> position) {
        Optional<AccessControl> access = sessions.parts().access();
        Optional<String> token = Targets.text(target, "token");
        String header = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        Hook hook = token.isEmpty() ? sessions.parts().hooks().of(Event.CONNECT) : null;
        if (access.isEmpty()) {
            feed.get().open(null, position);
        } else if (hook != null
                && (header == null || hook.config().format().httpHeaders().contains("authorization"))) {
            feed.get().openAfter(hook, position);
        } else {
            AccessVerdict verdict = access.get()
                    .authenticate(token.map(text -> "Bearer " + text).orElse(header));
            FeedHooks.admit(access.get(), verdict, caller -> feed.get().open(caller, position), refuse);
        }
    }

    private Feed add(
            ChannelHandlerContext context, Feed.Sink sink, String transport, FullHttpRequest request, String channel) {
        ClientRequest opening = sessions.parts().hooks().request(transport, request.headers());
        Feed feed = sessions.add(loop -> new Feed(sessions, loop, sink, opening, channel));
        SocketBuffers.of(context.channel()).ifPresent(buffers -> buffers.chargeTo(feed::share));
        polling = feed;
        return feed;
    }
}

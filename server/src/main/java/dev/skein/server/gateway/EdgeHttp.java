package dev.skein.server.gateway;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.edge.v1.EmulationRequest;
import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.server.access.Usage;
import dev.skein.server.gateway.api.EdgeApi;
import dev.skein.server.gateway.feed.EventResponse;
import dev.skein.server.gateway.feed.FeedRequests;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.EndlessResponse;
import dev.skein.server.gateway.http.Hosts;
import dev.skein.server.gateway.http.Origins;
import dev.skein.server.gateway.http.RequestDeadline;
import dev.skein.server.gateway.http.SameOrigin;
import dev.skein.server.gateway.http.Targets;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.transport.EdgeUpgrade;
import dev.skein.server.gateway.transport.Emulation;
import dev.skein.server.gateway.transport.PollTransport;
import dev.skein.server.gateway.transport.SlicedReads;
import dev.skein.server.gateway.transport.StreamTransport;
import dev.skein.server.runtime.loop.TimeSlices;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a connection asks for: a WebSocket, an endless response, a command of another connection's session, a channel for a client without
 * an SDK. One for a connection; runs on its event loop.
 */
final class EdgeHttp extends SimpleChannelInboundHandler<FullHttpRequest> {

    private static final Logger log = LoggerFactory.getLogger(EdgeHttp.class);

    private static final String OCTETS = "application/octet-stream";

    private static final String FULL = "this node is draining, unavailable or at its session limit; try another node";
    private static final String CONSOLE_OFF =
            "the console is off: on a port that other machines can reach, it needs node.access";
    private static final String FOREIGN_HOST =
            "Host: not allowed (expected: loopback, or a name in node.edge.hosts or skein dev --allow-host)";
    /** Load balancers request these by address. */
    private static final Set<String> PROBES = Set.of("/", "/health", "/ready");

    private static final String CONNECT = "cf_connect";
    private static final byte[] PLAIN_CONNECT = {'{', '}'};

    private final EdgeSessions sessions;
    private final EdgeApi api;
    private final Origins origins;
    private final Hosts hosts;
    private final Optional<ConsolePages> console;
    private final Supplier<String> readiness;
    private final FeedRequests feeds;

    /** Others have been asked for what the connection wants. */
    private boolean busy;

    /** The long poll of a session that the connection waits for. */
    private @Nullable CompletableFuture<EmulateResponse> poll;

    /** What an application's server has used by this connection. */
    private @Nullable Usage usage;

    EdgeHttp(
            EdgeSessions sessions,
            EdgeApi api,
            Origins origins,
            Hosts hosts,
            Optional<ConsolePages> console,
            Supplier<String> readiness) {
        this.readiness = readiness;
        this.sessions = sessions;
        this.api = api;
        this.origins = origins;
        this.hosts = hosts;
        this.console = console;
        this.feeds = new FeedRequests(sessions);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        RequestDeadline.received(context);
        SlicedReads.of(context).ifPresent(SlicedReads::requestReceived);
        if (busy || feeds.isPolling()) {
            // Answers would overtake each other.
            context.close();
        } else if (!request.decoderResult().isSuccess()) {
            Answers.badRequest(
                    context, request, malformed(request.decoderResult().cause()));
        } else if (!hosts.allow(request.headers().get(HttpHeaderNames.HOST)) && !PROBES.contains(request.uri())) {
            Answers.send(context, request, HttpResponseStatus.FORBIDDEN, FOREIGN_HOST);
        } else if (!isOwnPage(context, request)
                && !origins.allow(request.headers().get(HttpHeaderNames.ORIGIN))) {
            Answers.refuseOrigin(context, request);
        } else {
            decoded(request)
                    .ifPresentOrElse(
                            target -> asked(context, request, target),
                            () -> Answers.badRequest(context, request, "URL: invalid percent-encoding"));
        }
    }

    private static String malformed(Throwable cause) {
        return cause instanceof TooLongFrameException
                ? "request too large: " + cause.getMessage()
                : "malformed HTTP request";
    }

    private static Optional<QueryStringDecoder> decoded(FullHttpRequest request) {
        QueryStringDecoder target = new QueryStringDecoder(request.uri());
        try {
            // Both decode lazily and keep the result.
            target.path();
            target.parameters();
            return Optional.of(target);
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    /**
     * Whether the console's own pages ask. Without access control, a host name that DNS rebinding could point at this
     * port may only load the console's static files.
     */
    private boolean isOwnPage(ChannelHandlerContext context, FullHttpRequest request) {
        return console.isPresent()
                && SameOrigin.matches(request.headers(), context.pipeline().get(SslHandler.class) != null)
                && (sessions.parts().access().isPresent()
                        || SameOrigin.isLoopback(request.headers())
                        || hosts.listOrigin(request.headers().get(HttpHeaderNames.ORIGIN, ""))
                        || ConsolePages.isFile(new QueryStringDecoder(request.uri()).rawPath()));
    }

    private void asked(ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target) {
        switch (target.path()) {
            case "/connection/websocket" -> {
                if (admitted(context, request, HttpMethod.GET)) {
                    EdgeUpgrade.speaking(sessions, context, request, target);
                }
            }
            case "/connection/uni_websocket" -> {
                if (admitted(context, request, HttpMethod.GET)) {
                    EdgeUpgrade.listening(sessions, context, request, target, Targets.text(target, CONNECT));
                }
            }
            case "/connection/http_stream" -> {
                if (admitted(context, request, HttpMethod.POST)) {
                    Codec codec = codec(request);
                    String type = codec.isText() ? Answers.JSON : OCTETS;
                    byte[] first = body(request);
                    open(
                            context,
                            StreamTransport.plain(EndlessResponse.begin(context, request, type), codec),
                            "http_stream",
                            request,
                            first);
                }
            }
            case "/connection/sse" -> {
                boolean posted = request.method().equals(HttpMethod.POST);
                if (posted ? admitted(context, request, HttpMethod.POST) : admittedEventSource(context, request)) {
                    events(context, request, posted ? Optional.of(body(request)) : Targets.bytes(target, CONNECT));
                }
            }
            case "/connection/uni_http_stream" -> {
                if (admitted(context, request, HttpMethod.POST)) {
                    byte[] first = connectRequest(request, target);
                    EndlessResponse response = EndlessResponse.begin(context, request, Answers.JSON);
                    open(context, StreamTransport.plain(response, Codecs.PUSHES), "uni_http_stream", request, first);
                }
            }
            case "/connection/uni_sse" -> {
                boolean posted = request.method().equals(HttpMethod.POST);
                if (posted ? admitted(context, request, HttpMethod.POST) : admittedEventSource(context, request)) {
                    byte[] first = connectRequest(request, target);
                    EndlessResponse response = EndlessResponse.begin(context, request, Answers.EVENTS);
                    open(context, StreamTransport.events(response, Codecs.PUSHES), "uni_sse", request, first);
                }
            }
            case "/emulation" -> {
                if (allowed(context, request, HttpMethod.POST)) {
                    emulation(context, request).ifPresent(asked -> emulate(context, request, asked));
                }
            }
            case "/connection/http_poll" -> {
                if (admitted(context, request, HttpMethod.POST)) {
                    ClientRequest opening = sessions.parts()
                            .hooks()
                            .request("http_poll", request.headers())
                            .from(context.channel().remoteAddress());
                    answerPoll(context, request, PollTransport.open(sessions, opening, body(request)));
                }
            }
            case "/connection/http_poll/next" -> {
                if (allowed(context, request, HttpMethod.POST)) {
                    emulation(context, request).ifPresent(asked -> pollAgain(context, request, asked));
                }
            }
            case "/events" -> {
                if (admittedEventSource(context, request)) {
                    feeds.events(context, request, target);
                }
            }
            case "/poll" -> {
                if (admitted(context, request, HttpMethod.GET)) {
                    feeds.poll(context, request, target);
                }
            }
            // Google's load balancers check the root, unless they are told otherwise.
            case "/", "/health" -> {
                if (hasRoom(context, request)) {
                    Answers.send(context, request, HttpResponseStatus.OK, "{}");
                }
            }
            case "/ready" -> {
                if (readable(context, request)) {
                    String problem = readiness.get();
                    HttpResponseStatus status =
                            problem.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
                    Answers.send(context, request, status, (problem.isEmpty() ? "ok" : problem) + "\n");
                }
            }
            case "/connection/init" -> Answers.send(context, request, HttpResponseStatus.OK, "{}");
            default -> {
                if (api.serves(request.uri())) {
                    api(context, request, target);
                } else if (console.isPresent() && ConsolePages.isAction(target.path())) {
                    if (allowed(context, request, HttpMethod.POST)) {
                        answerLater(
                                context,
                                console.get().act(context, request, target, isOwnPage(context, request)),
                                reply -> Answers.send(context, request, reply.status(), reply.text()));
                    }
                } else if (console.isPresent() && ConsolePages.has(target.path())) {
                    if (ConsolePages.isFile(target.path())
                            ? readable(context, request)
                            : allowed(context, request, HttpMethod.GET)) {
                        console.get().answer(context, request, target.path());
                    }
                } else if (ConsolePages.has(target.path())) {
                    Answers.send(context, request, HttpResponseStatus.NOT_FOUND, CONSOLE_OFF);
                } else {
                    Answers.send(context, request, HttpResponseStatus.NOT_FOUND, "unknown path");
                }
            }
        }
    }

    /** Whether it is the method; if not, it has been answered, as a browser's question whether it may ask. */
    private static boolean allowed(ChannelHandlerContext context, FullHttpRequest request, HttpMethod method) {
        if (request.method().equals(method)) {
            return true;
        }
        if (request.method().equals(HttpMethod.OPTIONS)) {
            Answers.sendMethods(context, request, "GET, POST, OPTIONS");
        } else {
            Answers.send(
                    context,
                    request,
                    HttpResponseStatus.METHOD_NOT_ALLOWED,
                    "method: " + request.method() + " (expected: " + method + ")");
        }
        return false;
    }

    /** Whether it is the method and there is room for a session; if not, it has been answered. */
    private boolean admitted(ChannelHandlerContext context, FullHttpRequest request, HttpMethod method) {
        return allowed(context, request, method) && hasRoom(context, request);
    }

    /** For GET and HEAD. The HTTP codec drops the body of a response to HEAD. */
    private static boolean readable(ChannelHandlerContext context, FullHttpRequest request) {
        return request.method().equals(HttpMethod.HEAD) || allowed(context, request, HttpMethod.GET);
    }

    /** A 503 would stop an EventSource for good, so a node without room asks it to retry. */
    private boolean admittedEventSource(ChannelHandlerContext context, FullHttpRequest request) {
        if (!allowed(context, request, HttpMethod.GET)) {
            return false;
        }
        boolean full = sessions.isFull();
        if (full) {
            new EventResponse(context, request, sessions.parts().random()).retryLater(FULL);
        }
        return !full;
    }

    private boolean hasRoom(ChannelHandlerContext context, FullHttpRequest request) {
        boolean full = sessions.isFull();
        if (full) {
            Answers.send(context, request, HttpResponseStatus.SERVICE_UNAVAILABLE, FULL);
        }
        return !full;
    }

    // ---- endless responses

    private void events(ChannelHandlerContext context, FullHttpRequest request, Optional<byte[]> first) {
        if (first.isPresent()) {
            EndlessResponse response = EndlessResponse.begin(context, request, Answers.EVENTS);
            open(context, StreamTransport.events(response, Codecs.JSON), "sse", request, first.get());
        } else {
            Answers.badRequest(context, request, CONNECT + ": missing (expected: a frame of commands)");
        }
    }

    private void open(
            ChannelHandlerContext context,
            StreamTransport transport,
            String name,
            FullHttpRequest request,
            byte[] first) {
        SocketAddress client = context.channel().remoteAddress();
        sessions.open(
                        transport,
                        sessions.parts()
                                .hooks()
                                .request(name, request.headers())
                                .from(client))
                .ifPresentOrElse(
                        session -> {
                            transport.attach(session);
                            session.received(first);
                        },
                        () -> transport.close(Farewell.SHUTDOWN));
    }

    // ---- requests of a session that has no connection of its own for them

    private void emulate(ChannelHandlerContext context, FullHttpRequest request, EmulationRequest asked) {
        answerSession(
                context,
                request,
                Emulation.emulate(sessions, asked),
                _ -> Answers.send(context, request, HttpResponseStatus.NO_CONTENT, ""));
    }

    private void pollAgain(ChannelHandlerContext context, FullHttpRequest request, EmulationRequest asked) {
        Publications.number(asked.getData().toStringUtf8(), 10)
                .ifPresentOrElse(
                        position -> answerPoll(context, request, Emulation.poll(sessions, asked, position)),
                        () -> Answers.badRequest(
                                context, request, "data: not a number (expected: the bytes received so far)"));
    }

    private void answerPoll(
            ChannelHandlerContext context, FullHttpRequest request, CompletableFuture<EmulateResponse> response) {
        poll = response;
        answerSession(context, request, response, found -> {
            poll = null;
            Answers.sendBytes(context, request, OCTETS, found.getReplies().asReadOnlyByteBuffer());
        });
    }

    private void answerSession(
            ChannelHandlerContext context,
            FullHttpRequest request,
            CompletionStage<EmulateResponse> known,
            Consumer<EmulateResponse> whenFound) {
        answerLater(context, known, response -> {
            if (response.getFound()) {
                long share = response.hasShare() ? response.getShare() : TimeSlices.UNIDENTIFIED;
                SlicedReads.of(context).ifPresent(reads -> reads.chargeTo(share));
                whenFound.accept(response);
            } else {
                Answers.send(context, request, HttpResponseStatus.NOT_FOUND, "no such session");
            }
        });
    }

    /** Empty if it is malformed, and then it has been answered. */
    private static Optional<EmulationRequest> emulation(ChannelHandlerContext context, FullHttpRequest request) {
        try {
            return Optional.of(
                    codec(request).isText()
                            ? Codecs.JSON.emulation(body(request))
                            : EmulationRequest.parseFrom(body(request)));
        } catch (BadFrameException | InvalidProtocolBufferException malformed) {
            Answers.badRequest(
                    context,
                    request,
                    "malformed emulation request: "
                            + (malformed instanceof BadFrameException ? malformed.getMessage() : "invalid Protobuf"));
            return Optional.empty();
        }
    }

    /** The connection asks nothing else until then. */
    private <T> void answerLater(ChannelHandlerContext context, CompletionStage<T> known, Consumer<T> answer) {
        busy = true;
        known.thenAccept(it -> onLoop(context, () -> {
            busy = false;
            answer.accept(it);
        }));
    }

    private static void onLoop(ChannelHandlerContext context, Runnable task) {
        if (context.executor().inEventLoop()) {
            task.run();
        } else {
            context.executor().execute(task);
        }
    }

    // ---- applications' servers

    private void api(ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target) {
        Optional<String> missing = api.missing(target.path());
        if (missing.isPresent()) {
            Answers.send(context, request, HttpResponseStatus.NOT_FOUND, missing.get());
        } else if (allowed(context, request, HttpMethod.POST)) {
            if (usage == null) {
                usage = sessions.parts().access().orElseThrow().newConnection();
            }
            answerLater(
                    context,
                    api.ask(
                            request,
                            target,
                            body(request),
                            usage,
                            context.channel().remoteAddress()),
                    answer -> Answers.send(context, request, answer.status(), answer.body()));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        feeds.end();
        if (poll != null) {
            poll.cancel(false);
        }
        context.fireChannelInactive();
    }

    // ---- requests and answers

    /** What a client connects with that only listens. */
    private static byte[] connectRequest(FullHttpRequest request, QueryStringDecoder target) {
        byte[] body = body(request);
        return body.length > 0 ? body : Targets.bytes(target, CONNECT).orElse(PLAIN_CONNECT);
    }

    private static Codec codec(FullHttpRequest request) {
        String type = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        return type.startsWith(OCTETS) ? Codecs.PROTOBUF : Codecs.JSON;
    }

    private static byte[] body(FullHttpRequest request) {
        return ByteBufUtil.getBytes(request.content());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        log.debug("a gateway connection failed: {}", failure.toString());
        context.close();
    }
}

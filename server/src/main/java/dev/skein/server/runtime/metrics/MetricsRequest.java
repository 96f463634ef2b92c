package dev.skein.server.runtime.metrics;

import dev.skein.server.runtime.metrics.RolloutProbes.Response;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one request on a connection of the metrics port, and closes it. Runs on the port's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do when closing a connection fails
final class MetricsRequest extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRequest.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final List<String> PATHS = List.of("/metrics", "/health", "/ready", "/live", "/safe-to-stop");
    private static final String TEXT = "text/plain; charset=utf-8";

    private final MetricsPages.Sources sources;
    private final Supplier<CompletableFuture<String>> scrape;
    private final Executor collector;
    private final Duration requestTimeout;
    private @Nullable Future<?> deadline;
    private boolean asked;

    MetricsRequest(
            MetricsPages.Sources sources,
            Supplier<CompletableFuture<String>> scrape,
            Executor collector,
            Duration requestTimeout) {
        this.collector = collector;
        this.sources = sources;
        this.scrape = scrape;
        this.requestTimeout = requestTimeout;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        closeAfter(context, requestTimeout);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancelDeadline();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (!asked && message instanceof HttpRequest request) {
            asked = true;
            closeAfter(context, RESPONSE_TIMEOUT);
            answer(context, request);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        LOG.debug("a connection to the metrics port failed: {}", failure.toString());
        context.close();
    }

    private void answer(ChannelHandlerContext context, HttpRequest request) {
        String path = new QueryStringDecoder(request.uri()).rawPath();
        if (!request.decoderResult().isSuccess()) {
            send(context, HttpResponseStatus.BAD_REQUEST, TEXT, "malformed HTTP request\n");
        } else if (!PATHS.contains(path)) {
            send(
                    context,
                    HttpResponseStatus.NOT_FOUND,
                    TEXT,
                    "unknown path (expected: " + String.join(", ", PATHS) + ")\n");
        } else if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            send(context, HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, "unsupported method (expected: GET or HEAD)\n");
        } else if (path.equals("/metrics")) {
            scrape.get().whenComplete((page, failure) -> collected(context, page, failure));
        } else {
            try {
                probe(context, path, new QueryStringDecoder(request.uri()).parameters());
            } catch (IllegalArgumentException undecodable) {
                send(context, HttpResponseStatus.BAD_REQUEST, TEXT, "malformed query\n");
            }
        }
    }

    private void probe(ChannelHandlerContext context, String path, Map<String, List<String>> query) {
        String problem = switch (path) {
            case "/health" -> sources.health().get();
            case "/ready" -> sources.readiness().get();
            default -> "";
        };
        if (path.equals("/safe-to-stop") && sources.rollout().isEmpty() && !query.containsKey("node")) {
            // A node that still looks for its cluster runs no replica.
            respond(context, Response.OK);
        } else if (path.equals("/safe-to-stop")) {
            ask(
                    context,
                    rollout -> rollout.safeToStop(
                            query.getOrDefault("node", List.of()).stream().findFirst()));
        } else if (path.equals("/ready") && problem.isEmpty() && query.containsKey("require")) {
            ask(
                    context,
                    rollout -> query.getOrDefault("require", List.of()).stream()
                            .flatMap(list -> Stream.of(list.split(",", -1)))
                            .map(rollout::meets)
                            .filter(response -> !response.equals(Response.OK))
                            .findFirst()
                            .orElse(Response.OK));
        } else {
            respond(context, Response.of(problem));
        }
    }

    /** These questions visit every shard, so they stay off the event loop. */
    private void ask(ChannelHandlerContext context, Function<RolloutProbes, Response> question) {
        CompletableFuture.runAsync(
                        () -> {
                            if (context.channel().isActive()) {
                                respond(
                                        context,
                                        sources.rollout()
                                                .map(question)
                                                .orElseGet(() -> new Response(
                                                        503, sources.readiness().get())));
                            }
                        },
                        collector)
                .exceptionally(failure -> {
                    LOG.warn("a probe failed", failure);
                    respond(context, new Response(500, "the probe failed; see the log"));
                    return null;
                });
    }

    private static void respond(ChannelHandlerContext context, Response response) {
        send(context, HttpResponseStatus.valueOf(response.status()), TEXT, response.text() + "\n");
    }

    private static void collected(ChannelHandlerContext context, @Nullable String page, @Nullable Throwable failure) {
        if (page != null) {
            send(context, HttpResponseStatus.OK, PrometheusText.CONTENT_TYPE, page);
        } else {
            LOG.warn("collecting metrics failed", failure);
            send(context, HttpResponseStatus.INTERNAL_SERVER_ERROR, TEXT, "collecting metrics failed; see the log\n");
        }
    }

    /** The codec drops the body of a response to HEAD. */
    private static void send(ChannelHandlerContext context, HttpResponseStatus status, String type, String text) {
        byte[] body = text.getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .set(HttpHeaderNames.ALLOW, "GET, HEAD")
                .set(HttpHeaderNames.CACHE_CONTROL, "no-store, no-transform");
        HttpUtil.setContentLength(response, body.length);
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private void closeAfter(ChannelHandlerContext context, Duration timeout) {
        cancelDeadline();
        deadline = context.executor().schedule(() -> context.close(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }
}

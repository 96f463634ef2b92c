package dev.skein.server.runtime.metrics;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers one request on a connection of the metrics port, and closes it. Runs on the port's event loop. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing is left to do when closing a connection fails
final class MetricsRequest extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRequest.class);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(30);
    private static final String TEXT = "text/plain; charset=utf-8";

    private final MetricsPages.Sources sources;
    private final Supplier<CompletableFuture<String>> scrape;
    private final Duration requestTimeout;
    private @Nullable Future<?> deadline;
    private boolean asked;

    MetricsRequest(MetricsPages.Sources sources, Supplier<CompletableFuture<String>> scrape, Duration requestTimeout) {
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
        } else if (!path.equals("/metrics") && !path.equals("/health") && !path.equals("/ready")) {
            send(context, HttpResponseStatus.NOT_FOUND, TEXT, "unknown path (expected: /metrics, /health or /ready)\n");
        } else if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            send(context, HttpResponseStatus.METHOD_NOT_ALLOWED, TEXT, "unsupported method (expected: GET or HEAD)\n");
        } else if (path.equals("/metrics")) {
            scrape.get().whenComplete((page, failure) -> collected(context, page, failure));
        } else {
            String problem = (path.equals("/health") ? sources.health() : sources.readiness()).get();
            HttpResponseStatus status =
                    problem.isEmpty() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
            send(context, status, TEXT, (problem.isEmpty() ? "ok" : problem) + "\n");
        }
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
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type).set(HttpHeaderNames.ALLOW, "GET, HEAD");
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

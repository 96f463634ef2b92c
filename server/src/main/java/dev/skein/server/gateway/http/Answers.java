package dev.skein.server.gateway.http;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Answers to plain requests, as browsers want them. */
public final class Answers {

    public static final String JSON = "application/json";
    public static final String EVENTS = "text/event-stream; charset=utf-8";
    static final String TEXT = "text/plain; charset=utf-8";

    private static final String PREFLIGHT_SECONDS = "300";

    private Answers() {}

    /** The head of an answer that goes on. */
    static HttpResponse head(HttpRequest request, String type) {
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        forOrigin(request, response.headers());
        return response;
    }

    public static void send(
            ChannelHandlerContext context, HttpRequest request, HttpResponseStatus status, String text) {
        send(context, request, status, ByteString.copyFromUtf8(text));
    }

    /** The same for text in UTF-8. */
    public static void send(
            ChannelHandlerContext context, HttpRequest request, HttpResponseStatus status, ByteString text) {
        String type = !text.isEmpty() && text.byteAt(0) == '{' ? JSON : TEXT;
        send(context, request, response(request, status, type, Unpooled.wrappedBuffer(text.toByteArray())));
    }

    public static void sendBytes(ChannelHandlerContext context, HttpRequest request, String type, ByteBuffer bytes) {
        send(context, request, response(request, HttpResponseStatus.OK, type, Unpooled.wrappedBuffer(bytes)));
    }

    public static void badRequest(ChannelHandlerContext context, HttpRequest request, String text) {
        send(context, request, HttpResponseStatus.BAD_REQUEST, text);
    }

    /**
     * A page, or a part of one.
     *
     * @param policy what it may load
     */
    public static void sendFile(
            ChannelHandlerContext context, HttpRequest request, String type, String policy, byte[] content) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.wrappedBuffer(content));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, type)
                .set(HttpHeaderNames.CACHE_CONTROL, CacheControl.REVALIDATE)
                .set("Content-Security-Policy", policy)
                .set("X-Content-Type-Options", "nosniff")
                .set("Referrer-Policy", "no-referrer");
        HttpUtil.setContentLength(response, content.length);
        send(context, request, response);
    }

    /** Refuses a page of an origin that is not allowed. Without CORS headers, the page cannot read the response. */
    public static void refuseOrigin(ChannelHandlerContext context, HttpRequest request) {
        String text = "Origin: not allowed (expected: an origin that matches node.edge.origins)";
        FullHttpResponse response = response(request, HttpResponseStatus.FORBIDDEN, TEXT, text);
        send(context, request, withoutCors(response));
    }

    /** Refuses a request whose body is still arriving. The caller closes the connection. */
    public static void refuseEarly(
            ChannelHandlerContext context, HttpRequest request, HttpResponseStatus status, String text) {
        FullHttpResponse response = withoutCors(response(request, status, TEXT, text));
        HttpUtil.setKeepAlive(response, false);
        context.writeAndFlush(response);
    }

    private static FullHttpResponse withoutCors(FullHttpResponse response) {
        response.headers()
                .remove(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN)
                .remove(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS)
                .remove(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS);
        return response;
    }

    /** A browser asks whether its page may ask. */
    public static void sendMethods(ChannelHandlerContext context, HttpRequest request, String methods) {
        FullHttpResponse response = response(request, HttpResponseStatus.NO_CONTENT, TEXT, "");
        response.headers()
                .set(HttpHeaderNames.ACCESS_CONTROL_MAX_AGE, PREFLIGHT_SECONDS)
                .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, methods);
        send(context, request, response);
    }

    private static FullHttpResponse response(HttpRequest request, HttpResponseStatus status, String type, String text) {
        return response(request, status, type, Unpooled.copiedBuffer(text, StandardCharsets.UTF_8));
    }

    private static FullHttpResponse response(
            HttpRequest request, HttpResponseStatus status, String type, ByteBuf body) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, body);
        if (body.isReadable()) {
            response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        }
        if (status.code() != HttpResponseStatus.NO_CONTENT.code()) {
            HttpUtil.setContentLength(response, response.content().readableBytes());
        }
        response.headers().set("X-Content-Type-Options", "nosniff");
        forOrigin(request, response.headers());
        return response;
    }

    private static void send(ChannelHandlerContext context, HttpRequest request, FullHttpResponse response) {
        boolean stays = HttpUtil.isKeepAlive(request) && response.status().code() < 400;
        HttpUtil.setKeepAlive(response, stays);
        var written = context.writeAndFlush(response);
        if (stays) {
            RequestDeadline.answered(context);
        } else {
            written.addListener(ChannelFutureListener.CLOSE);
        }
    }

    /** A browser hands the answer to its page only if this says so. */
    private static void forOrigin(HttpRequest request, HttpHeaders headers) {
        String origin = request.headers().get(HttpHeaderNames.ORIGIN);
        if (origin != null) {
            headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin)
                    .set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_CREDENTIALS, "true")
                    .set(HttpHeaderNames.VARY, "Origin");
            String asked = request.headers().get(HttpHeaderNames.ACCESS_CONTROL_REQUEST_HEADERS);
            if (asked != null) {
                headers.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, asked);
            }
        }
    }
}

package dev.skein.server.gateway.transport;

import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.http.Answers;
import dev.skein.server.gateway.http.RequestDeadline;
import dev.skein.server.gateway.http.SocketBuffers;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.session.EdgeSessions;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshakerFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns a connection into a WebSocket with a session. */
public final class EdgeUpgrade {

    private static final Logger log = LoggerFactory.getLogger(EdgeUpgrade.class);

    private EdgeUpgrade() {}

    /** For clients that speak and listen. */
    public static void speaking(
            EdgeSessions sessions, ChannelHandlerContext context, FullHttpRequest request, QueryStringDecoder target) {
        ClientRequest opening = sessions.parts().hooks().request("websocket", request.headers());
        SlicedReads reads = context.pipeline().get(SlicedReads.class);
        String protocols = Codecs.JSON.subprotocol() + "," + Codecs.PROTOBUF.subprotocol();
        handshake(context, request, target, protocols, handshaker -> {
            Codec codec = codec(handshaker, target);
            boolean inParts =
                    target.parameters().getOrDefault("skein_parts", List.of()).contains("1");
            var transport =
                    new WebSocketTransport(reads, codec, sessions.parts().time(), inParts);
            opened(sessions, context, transport, opening, Optional.empty());
        });
    }

    /**
     * For clients that only listen.
     *
     * @param connect what they connect with; empty: it comes as the first message
     */
    public static void listening(
            EdgeSessions sessions,
            ChannelHandlerContext context,
            FullHttpRequest request,
            QueryStringDecoder target,
            Optional<String> connect) {
        ClientRequest opening = sessions.parts().hooks().request("uni_websocket", request.headers());
        SlicedReads reads = context.pipeline().get(SlicedReads.class);
        Optional<byte[]> first = connect.map(text -> text.getBytes(StandardCharsets.UTF_8));
        handshake(
                context,
                request,
                target,
                null,
                handshaker -> opened(
                        sessions,
                        context,
                        new WebSocketTransport(
                                reads, Codecs.PUSHES, sessions.parts().time(), false),
                        opening,
                        first));
    }

    private static void handshake(
            ChannelHandlerContext context,
            FullHttpRequest request,
            QueryStringDecoder target,
            @Nullable String protocols,
            Consumer<WebSocketServerHandshaker> then) {
        WebSocketServerHandshaker handshaker = new WebSocketServerHandshakerFactory(
                        "ws://" + request.headers().get(HttpHeaderNames.HOST, "localhost") + target.path(),
                        protocols,
                        WebSocketDecoderConfig.newBuilder()
                                .maxFramePayloadLength(EdgeLimits.SUBSCRIBES_BYTES_MAX)
                                .allowExtensions(false)
                                .withUTF8Validator(false)
                                .build())
                .newHandshaker(request);
        if (handshaker == null) {
            WebSocketServerHandshakerFactory.sendUnsupportedVersionResponse(context.channel());
            return;
        }
        ChannelFuture upgraded;
        try {
            upgraded = handshaker.handshake(context.channel(), request);
        } catch (WebSocketHandshakeException notAnUpgrade) {
            String text = "not a WebSocket handshake; a proxy must forward the Upgrade and Connection headers";
            Answers.badRequest(context, request, text);
            return;
        }
        upgraded.addListener(done -> {
            if (done.isSuccess()) {
                then.accept(handshaker);
            } else {
                log.debug("a WebSocket's handshake failed: {}", String.valueOf(done.cause()));
                context.close();
            }
        });
    }

    private static Codec codec(WebSocketServerHandshaker handshaker, QueryStringDecoder target) {
        boolean protobuf = Codecs.PROTOBUF.subprotocol().equals(handshaker.selectedSubprotocol())
                || target.parameters().getOrDefault("format", List.of()).contains("protobuf")
                || target.parameters().getOrDefault("cf_protocol", List.of()).contains("protobuf");
        return protobuf ? Codecs.PROTOBUF : Codecs.JSON;
    }

    private static void opened(
            EdgeSessions sessions,
            ChannelHandlerContext context,
            WebSocketTransport transport,
            ClientRequest opening,
            Optional<byte[]> first) {
        MessageAssembly messages = new MessageAssembly();
        SocketBuffers.of(context.channel()).ifPresent(buffers -> buffers.countReceived(messages::heldBytes));
        context.pipeline().addLast("frames", messages).addLast("session", transport);
        context.pipeline().remove(RequestDeadline.class);
        context.pipeline().remove(context.handler());
        sessions.open(transport, opening.from(context.channel().remoteAddress()))
                .ifPresentOrElse(
                        session -> {
                            transport.attach(session);
                            first.ifPresent(transport::received);
                        },
                        () -> transport.close(Farewell.SHUTDOWN));
    }
}

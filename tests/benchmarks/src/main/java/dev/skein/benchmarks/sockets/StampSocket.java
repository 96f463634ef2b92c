package dev.skein.benchmarks.sockets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A subscriber for any server with a text protocol over WebSocket. It parses nothing, and only looks for the time at
 * which a message was sent, so it costs the same for each server. Runs on its connection's event loop.
 */
public final class StampSocket extends SimpleChannelInboundHandler<WebSocketFrame> {

    private static final String STAMP = "sent=";
    private static final String TEMPORARY_ERROR = "\"temporary\":true";

    /**
     * What a server wants to hear.
     *
     * @param hello sent after the handshake, unless it is empty
     * @param welcome the text that confirms the subscription; empty if the handshake does
     * @param ping is answered with {@code pong}
     */
    public record Dialect(String hello, String welcome, String ping, String pong) {}

    private final Dialect dialect;
    private final Runnable joined;
    private final LongConsumer delivered;
    private volatile @Nullable Channel channel;
    private boolean subscribed;

    /** @param delivered gets the {@link System#nanoTime} of each message */
    public StampSocket(Dialect dialect, Runnable joined, LongConsumer delivered) {
        this.dialect = dialect;
        this.joined = joined;
        this.delivered = delivered;
    }

    /** A JSON string of about so many bytes, with a time. */
    public static String message(long nanos, int bytes) {
        String start = '"' + STAMP + nanos + ';';
        return start + "x".repeat(Math.max(0, bytes - start.length() - 1)) + '"';
    }

    /** Any thread may call it. */
    public void close() {
        Channel open = channel;
        if (open != null) {
            var _ = open.close();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        channel = context.channel();
        if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
            send(context, dialect.hello);
            received(context, "");
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, WebSocketFrame frame) {
        received(context, frame.content().toString(ISO_8859_1));
    }

    private void received(ChannelHandlerContext context, String text) {
        if (!subscribed && text.contains(dialect.welcome)) {
            subscribed = true;
            joined.run();
        } else if (!subscribed && text.contains(TEMPORARY_ERROR)) {
            // As an SDK does. A busy gateway gives up a subscribe after a few seconds.
            send(context, dialect.hello.substring(dialect.hello.lastIndexOf('\n') + 1));
        }
        if (text.equals(dialect.ping) || text.endsWith("\n" + dialect.ping) || text.startsWith(dialect.ping + "\n")) {
            send(context, dialect.pong);
        }
        for (int at = text.indexOf(STAMP); at >= 0; at = text.indexOf(STAMP, at + 1)) {
            int end = text.indexOf(';', at);
            if (end > 0) {
                delivered.accept(Long.parseLong(text, at + STAMP.length(), end, 10));
            }
        }
    }

    private static void send(ChannelHandlerContext context, String text) {
        if (!text.isEmpty()) {
            var _ = context.writeAndFlush(new TextWebSocketFrame(text));
        }
    }

    /** The run fails when it misses this socket's messages. */
    @Override
    public void exceptionCaught(@Nullable ChannelHandlerContext context, Throwable failure) {
        close();
    }
}

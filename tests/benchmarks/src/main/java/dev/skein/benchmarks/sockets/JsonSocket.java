package dev.skein.benchmarks.sockets;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler.ClientHandshakeStateEvent;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/** A signed-in WebSocket to a gateway that speaks JSON, as client-js does. Runs on its connection's event loop. */
public final class JsonSocket extends SimpleChannelInboundHandler<WebSocketFrame> {
    private static final ObjectReader REPLIES = new ObjectMapper().readerFor(JsonNode.class);

    /** Thousands of sockets get the same pushes. Real clients would not parse them on the servers' cores. */
    private static final Cache<ByteBuffer, JsonNode> PUSHES =
            CacheBuilder.newBuilder().maximumSize(1_000).build();

    /** Told on the event loop. */
    public interface Listener {
        void connected();

        default void pushed(JsonNode push) {}

        /** The payload of a frame has arrived. */
        default void received(int bytes) {}

        /** Told once, whether it had connected or not. Unanswered commands get no reply. */
        void ended(String why);
    }

    private final String token;
    private final Listener listener;
    private final Map<Integer, Consumer<JsonNode>> unanswered = new HashMap<>(2);
    private @Nullable ChannelHandlerContext context;
    private int lastId;
    private boolean ended;

    public JsonSocket(String token, Listener listener) {
        this.token = token;
        this.listener = listener;
    }

    /** Sends a command, such as {@code subscribe}, with its request in JSON. */
    public void ask(String command, String request, Consumer<JsonNode> reply) {
        unanswered.put(++lastId, reply);
        send("{\"id\":" + lastId + ",\"" + command + "\":" + request + "}");
    }

    /** Calls one of the gateway's own methods. The result is at {@code /rpc/data}, unless there is an error. */
    public void call(String method, String data, Consumer<JsonNode> reply) {
        ask("rpc", "{\"method\":\"skein." + method + "\",\"data\":" + data + "}", reply);
    }

    /** Closes the connection. */
    public void end(String why) {
        if (!ended) {
            ended = true;
            if (context != null) {
                var _ = context.close();
            }
            listener.ended(why);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext present, Object event) {
        context = present;
        if (ended) {
            var _ = present.close();
        } else if (event == ClientHandshakeStateEvent.HANDSHAKE_COMPLETE) {
            ask("connect", "{\"name\":\"skein-js\",\"token\":\"" + token + "\"}", this::connected);
        } else if (event == ClientHandshakeStateEvent.HANDSHAKE_TIMEOUT) {
            end("no handshake");
        }
    }

    private void connected(JsonNode reply) {
        if (reply.has("error")) {
            end(reply.get("error").toString());
        } else {
            listener.connected();
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext present, WebSocketFrame frame) throws IOException {
        if (frame instanceof CloseWebSocketFrame close) {
            end(close.statusCode() + " " + close.reasonText());
        } else if (frame instanceof TextWebSocketFrame) {
            listener.received(frame.content().readableBytes());
            byte[] text = ByteBufUtil.getBytes(frame.content());
            for (int start = 0, end; start < text.length && !ended; start = end + 1) {
                end = start;
                while (end < text.length && text[end] != '\n') {
                    end++;
                }
                take(parse(text, start, end - start));
            }
        }
    }

    private static JsonNode parse(byte[] text, int start, int length) {
        ByteBuffer line = ByteBuffer.wrap(text, start, length);
        JsonNode reply = PUSHES.getIfPresent(line);
        if (reply == null) {
            reply = REPLIES.readValue(text, start, length);
            if (!reply.has("id")) {
                PUSHES.put(line, reply);
            }
        }
        return reply;
    }

    private void take(JsonNode reply) {
        if (reply.isEmpty()) {
            send("{}");
        } else if (reply.has("push")) {
            listener.pushed(reply.get("push"));
        } else {
            Consumer<JsonNode> waiting = unanswered.remove(reply.path("id").asInt());
            if (waiting != null) {
                waiting.accept(reply);
            }
        }
    }

    private void send(String text) {
        if (context != null && !ended) {
            var _ = context.writeAndFlush(new TextWebSocketFrame(text));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext present) {
        end("the connection was lost");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext present, Throwable failure) {
        context = present;
        end(failure.toString());
    }
}

package dev.skein.server.gateway.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.loopback.ManualLoop;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class WebSocketTransportTest {

    private int reads;

    private final EmbeddedChannel connection = new EmbeddedChannel(new WebSocketFrameAggregator(100)) {
        @Override
        protected void doBeginRead() {
            reads++;
        }
    };

    @Test
    void aFloodOfFramesWithoutCommandsEndsTheReadingForGood() {
        List<Supplier<WebSocketFrame>> kinds =
                List.of(PongWebSocketFrame::new, () -> new ContinuationWebSocketFrame(false, 0, Unpooled.EMPTY_BUFFER));
        for (Supplier<WebSocketFrame> kind : kinds) {
            EmbeddedChannel socket = new EmbeddedChannel();
            WebSocketTransport transport = new WebSocketTransport(socket, Codecs.JSON, new ManualLoop(), false);
            socket.pipeline().addLast(transport.fragmentCounter(), transport);
            for (int i = 0; i < EdgeLimits.IDLE_FRAMES_MAX; i++) {
                socket.writeInbound(kind.get());
            }
            assertTrue(socket.config().isAutoRead());

            socket.writeInbound(kind.get());
            transport.pauseReading(false);

            assertFalse(socket.config().isAutoRead());
        }
    }

    @Test
    void anIncompleteMessageDoesNotEndAPause() {
        WebSocketTransport transport = new WebSocketTransport(connection, Codecs.JSON, new ManualLoop(), false);
        transport.pauseReading(true);
        reads = 0;

        connection.writeInbound(new TextWebSocketFrame(false, 0, Unpooled.wrappedBuffer(new byte[] {'{'})));
        assertEquals(0, reads);

        transport.pauseReading(false);
        assertEquals(1, reads);
    }
}

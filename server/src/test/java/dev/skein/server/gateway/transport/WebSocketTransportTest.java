package dev.skein.server.gateway.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.runtime.loop.TimeSlices;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameAggregator;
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
    void anIncompleteMessageDoesNotEndAPause() {
        ManualLoop loop = new ManualLoop();
        SlicedReads sliced = new SlicedReads(connection, new TimeSlices(loop, loop, 0));
        connection.pipeline().addFirst(sliced);
        WebSocketTransport transport = new WebSocketTransport(sliced, Codecs.JSON, loop, false);
        transport.pauseReading(true);
        reads = 0;

        connection
                .pipeline()
                .context(sliced)
                .fireChannelRead(new TextWebSocketFrame(false, 0, Unpooled.wrappedBuffer(new byte[] {'{'})))
                .fireChannelReadComplete();
        assertEquals(0, reads);

        transport.pauseReading(false);
        assertEquals(1, reads);
    }
}

package dev.skein.server.gateway.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class MessageAssemblyTest {
    private final MessageAssembly assembly = new MessageAssembly();
    private final EmbeddedChannel socket =
            new EmbeddedChannel(new WebSocket13FrameDecoder(true, false, 1 << 16), assembly);

    @Test
    void fragmentsAreKeptInFewBuffersAndCounted() {
        receive("01810000000061");
        for (int i = 0; i < 999; i++) {
            receive("00810000000062");
        }
        assertEquals(1_000, assembly.heldBytes());

        receive("80810000000063");

        WebSocketFrame message = socket.readInbound();
        assertEquals("a" + "b".repeat(999) + "c", message.content().toString(StandardCharsets.UTF_8));
        assertTrue(((CompositeByteBuf) message.content()).numComponents() <= 8);
        assertEquals(0, assembly.heldBytes());
    }

    @Test
    void theRestOfAReadCountsWithItsBufferAndDoesNotKeepTheSockets() {
        ByteBuf read = receive("81fe271000000000" + "61".repeat(10_000) + "81820000000062");

        assertEquals(0, read.refCnt());
        assertEquals(10_015, assembly.heldBytes());

        receive("63");

        socket.readInbound();
        assertEquals("bc", socket.<WebSocketFrame>readInbound().content().toString(StandardCharsets.UTF_8));
        assertEquals(0, assembly.heldBytes());
    }

    /** A mask of zeros leaves the payload as it is. */
    private ByteBuf receive(String hex) {
        ByteBuf bytes = Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex));
        socket.writeInbound(bytes);
        return bytes;
    }
}

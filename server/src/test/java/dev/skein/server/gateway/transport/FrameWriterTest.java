package dev.skein.server.gateway.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.testing.VirtualTime;
import dev.skein.server.gateway.protocol.Codecs;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FrameWriterTest {

    private static final String MESSAGE = "m".repeat(1_000);

    private final EmbeddedChannel connection = new EmbeddedChannel();
    private final List<String> frames = new ArrayList<>();
    private ByteBuf lastProbe = Unpooled.EMPTY_BUFFER;

    @Test
    void aBacklogLeavesInSmallFramesAndWaitsForPongs() {
        FrameWriter writer = withBacklog(100);

        assertEquals(Collections.nCopies(9, MESSAGE + "\n" + MESSAGE), frames);
        assertFalse(writer.isReady());
        assertEquals(82_000, writer.heldBytes());
    }

    @Test
    void theWindowDoublesWithEachRoundTrip() {
        FrameWriter writer = withBacklog(1_000);
        int roundTrips = 0;
        for (; writer.heldBytes() > 0 && roundTrips < 100; roundTrips++) {
            pong(writer);
        }

        assertEquals(6, roundTrips, 1);
    }

    @Test
    void aPongThatWasNotAskedForAcknowledgesNothing() {
        FrameWriter writer = withBacklog(100);

        assertFalse(writer.acknowledge(Unpooled.copyLong(1 << 20)));
        assertFalse(writer.acknowledge(Unpooled.EMPTY_BUFFER));
        assertEquals(82_000, writer.heldBytes());
    }

    @Test
    void aClientThatAnswersNoPingsStillGetsEverything() {
        FrameWriter writer = withBacklog(100);
        connection.advanceTimeBy(2, TimeUnit.SECONDS);
        connection.runScheduledPendingTasks();

        assertTrue(writer.isReady());
    }

    @Test
    void aResponseOvertakesMessagesButNoBarrier() {
        FrameWriter writer = withBacklog(30);
        writer.sendAhead("first".getBytes(UTF_8));
        writer.barrier();
        writer.sendAhead("second".getBytes(UTF_8));
        pong(writer);

        List<String> replies = String.join("\n", frames).lines().toList();
        assertEquals(List.of(18, 31), List.of(replies.indexOf("first"), replies.indexOf("second")));
    }

    @Test
    void aBatchIsFlushedOnceAtItsEnd() {
        FrameWriter writer = writer(false);

        writer.batch(() -> {
            writer.send(List.of("a".getBytes(UTF_8)));
            writer.send(List.of("b".getBytes(UTF_8)));
            read();
            assertEquals(List.of(), frames);
        });

        read();
        assertEquals(List.of("a", "b"), frames);
    }

    @Test
    void partsEndBetweenCharacters() {
        String reply = "a" + "🎈".repeat(2_000);
        writer(true).sendAhead(reply.getBytes(UTF_8));
        read();

        assertEquals("+++=", frames.stream().map(part -> part.substring(0, 1)).collect(joining()));
        assertEquals(reply, frames.stream().map(part -> part.substring(1)).collect(joining()));
    }

    private FrameWriter writer(boolean inParts) {
        return new FrameWriter(connection, Codecs.JSON, new VirtualTime(), inParts, () -> {});
    }

    private FrameWriter withBacklog(int messages) {
        FrameWriter writer = writer(false);
        writer.send(Collections.nCopies(messages, MESSAGE.getBytes(UTF_8)));
        read();
        return writer;
    }

    private void pong(FrameWriter writer) {
        assertTrue(writer.acknowledge(lastProbe));
        read();
    }

    private void read() {
        for (WebSocketFrame frame = connection.readOutbound(); frame != null; frame = connection.readOutbound()) {
            if (frame instanceof PingWebSocketFrame) {
                lastProbe = frame.content();
            } else {
                frames.add(frame.content().toString(UTF_8));
            }
        }
    }
}

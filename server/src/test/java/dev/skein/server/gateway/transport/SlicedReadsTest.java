package dev.skein.server.gateway.transport;

import static dev.skein.server.gateway.transport.SlicedReads.HTTP_STEP_BYTES_MAX;
import static dev.skein.server.gateway.transport.SlicedReads.OPENING_BYTES;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelHandlerContext;
import org.junit.jupiter.api.BeforeEach;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.runtime.loop.ConnectionSlices;
import static dev.skein.server.gateway.transport.SlicedReads.STEP_BYTES_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class SlicedReadsTest implements SlicedReads.Session {

    private static final int BACKLOG_MAX = 4 * STEP_BYTES_MAX;

    private final ManualLoop clock = new ManualLoop();
private final Queue<Runnable> slices = new ArrayDeque<>();
private final EmbeddedChannel socket = new EmbeddedChannel();
private final SlicedReads reads = new SlicedReads(socket, new ConnectionSlices(slices::add, clock).open());
private boolean signedIn = true;
private int completions;
    private boolean sliceUsedUp = true;
    
    private int backlog;

@BeforeEach
void install() {
socket.pipeline().addLast(reads, new ChannelInboundHandlerAdapter() {
@Override
public void channelRead(ChannelHandlerContext context, Object bytes) {
clock.pause(2);
context.fireChannelRead(bytes);
}

@Override
public void channelReadComplete(ChannelHandlerContext context) {
completions++;
}
});
}

@Test
void beyondItsOpeningAHeavyHttpConnectionWaitsAndFlushesInItsLastStep() {
receive(OPENING_BYTES + 2 * HTTP_STEP_BYTES_MAX);
assertEquals(OPENING_BYTES / HTTP_STEP_BYTES_MAX, socket.inboundMessages().size());
assertTrue(paused());

slices.remove().run();
assertEquals(0, completions);
slices.remove().run();

assertEquals(1, completions);
assertFalse(paused());
}

@Test
void aBackendDoesNotWait() {
reads.ofBackend(true);

receive(4 * STEP_BYTES_MAX);

assertEquals(4, socket.inboundMessages().size());
assertFalse(paused());
}

@Test
void waitingBytesMoveToTheUsersSliceWhenTheClientSignsIn() {
signedIn = false;
receive(OPENING_BYTES + 3 * STEP_BYTES_MAX);
reads.handOver(this);
slices.remove().run();
assertEquals(1, slices.size());

signedIn = true;
sliceUsedUp = false;
slices.remove().run();

assertEquals(0, slices.size());
assertEquals(0, backlog);
assertFalse(paused());
}

    @Test
    void withinTheSliceBytesPassAtOnce() {
reads.handOver(this);
        sliceUsedUp = false;

        receive(3 * STEP_BYTES_MAX);

        assertEquals(3, socket.inboundMessages().size());
        assertFalse(paused());
    }

    @Test
    void beyondItTheyPassInStepsWhileTheSocketIsPaused() {
reads.handOver(this);
        receive(STEP_BYTES_MAX + 1);
        assertTrue(paused());
        assertEquals(STEP_BYTES_MAX + 1, backlog);

        slices.remove().run();
        assertEquals(1, socket.inboundMessages().size());
        assertTrue(paused());
        slices.remove().run();

        assertEquals(2, socket.inboundMessages().size());
        assertFalse(paused());
        assertEquals(0, backlog);
    }

    @Test
    void aBacklogOverTheLimitIsReleasedAndTheSocketStaysPaused() {
reads.handOver(this);
        ByteBuf bytes = receive(BACKLOG_MAX + 1);

        slices.remove().run();

        assertEquals(0, bytes.refCnt());
        assertEquals(0, socket.inboundMessages().size());
        assertEquals(0, backlog);
        assertTrue(paused());
    }

    @Test
    void aClosedSocketGetsOneMoreStep() {
reads.handOver(this);
        receive(2 * STEP_BYTES_MAX);

        socket.close();

        assertEquals(1, socket.inboundMessages().size());
        assertEquals(0, backlog);
    }

    private ByteBuf receive(int bytes) {
        ByteBuf buffer = Unpooled.wrappedBuffer(new byte[bytes]);
        socket.writeInbound(buffer);
        return buffer;
    }

    @Override
    public boolean runInSlice(Runnable work) {
if (signedIn) {
        if (sliceUsedUp) {
            slices.add(work);
        } else {
            work.run();
        }
}
return signedIn;
    }

    @Override
    public boolean backlogged(int bytes) {
        backlog += bytes;
        return backlog <= BACKLOG_MAX;
    }

    private boolean paused() {
return !socket.config().isAutoRead();
    }
}

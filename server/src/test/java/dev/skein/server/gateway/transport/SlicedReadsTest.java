package dev.skein.server.gateway.transport;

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

class SlicedReadsTest implements SlicedReads.Owner {

    private static final int BACKLOG_MAX = 4 * STEP_BYTES_MAX;

    private final EmbeddedChannel socket = new EmbeddedChannel(new SlicedReads(this));
    private final Queue<Runnable> slices = new ArrayDeque<>();
    private boolean sliceUsedUp = true;
    private boolean paused;
    private int backlog;

    @Test
    void withinTheSliceBytesPassAtOnce() {
        sliceUsedUp = false;

        receive(3 * STEP_BYTES_MAX);

        assertEquals(3, socket.inboundMessages().size());
        assertFalse(paused);
    }

    @Test
    void beyondItTheyPassInStepsWhileTheSocketIsPaused() {
        receive(STEP_BYTES_MAX + 1);
        assertTrue(paused);
        assertEquals(STEP_BYTES_MAX + 1, backlog);

        slices.remove().run();
        assertEquals(1, socket.inboundMessages().size());
        assertTrue(paused);
        slices.remove().run();

        assertEquals(2, socket.inboundMessages().size());
        assertFalse(paused);
        assertEquals(0, backlog);
    }

    @Test
    void aBacklogOverTheLimitIsReleasedAndTheSocketStaysPaused() {
        ByteBuf bytes = receive(BACKLOG_MAX + 1);

        slices.remove().run();

        assertEquals(0, bytes.refCnt());
        assertEquals(0, socket.inboundMessages().size());
        assertEquals(0, backlog);
        assertTrue(paused);
    }

    @Test
    void aClosedSocketGetsOneMoreStep() {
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
    public void runInSlice(Runnable work) {
        if (sliceUsedUp) {
            slices.add(work);
        } else {
            work.run();
        }
    }

    @Override
    public boolean backlogged(int bytes) {
        backlog += bytes;
        return backlog <= BACKLOG_MAX;
    }

    @Override
    public void pause(boolean wanted) {
        paused = wanted;
    }
}

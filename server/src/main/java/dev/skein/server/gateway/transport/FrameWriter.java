package dev.skein.server.gateway.transport;

import dev.skein.core.TimeSource;
import dev.skein.server.gateway.http.SocketBuffers;
import dev.skein.server.gateway.protocol.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes replies to a WebSocket at the pace of its link. The acknowledgements for its {@link SendWindow} are the
 * WebSocket's own pongs, which browsers and libraries send without the application. Owned by the connection's loop.
 */
final class FrameWriter {

    /** Begins a part of a frame that is not the last. */
    private static final byte[] PART = {'+'};

    private static final byte[] LAST_PART = {'='};

    /** A larger frame isn't worth waiting for others. */
    private static final int FLUSHED_BYTES = 4 << 10;

    /** A client that has not answered its first probe by then is not paced until it does. */
    private static final long FIRST_PONG_SECONDS = 2;

    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Channel connection;
    private final Codec codec;
    private final TimeSource time;
    private final boolean inParts;
    private final Runnable unpaced;
    private final SendWindow window;

    /** The session limits it, through {@link #heldBytes}. */
    private final Queue<byte[]> held = new ArrayDeque<>(0);

    private long heldBytes;
    private final @Nullable SocketBuffers buffers;

    /** No reply may overtake the first so many of those held. */
    private int barrier;

    private boolean hasProbed;
    private boolean paced = true;
    private long writtenNanos;
    private boolean batching;
    private boolean unflushed;

    /** Delays a flush until the loop has run its other tasks; null if the connection has no such handler. */
    private final @Nullable ChannelHandlerContext consolidation;

    /**
     * @param inParts whether the client has asked for large replies in parts
     * @param unpaced called when the writer stops waiting for a client that answers no probes
     */
    FrameWriter(Channel connection, Codec codec, TimeSource time, boolean inParts, Runnable unpaced) {
        this.connection = connection;
        this.codec = codec;
        this.time = time;
        this.inParts = inParts && codec.isText();
        this.unpaced = unpaced;
        this.writtenNanos = time.nanoTime();
        this.window = new SendWindow(writtenNanos);
        this.consolidation = connection.pipeline().context(FlushConsolidationHandler.class);
        this.buffers = SocketBuffers.of(connection).orElse(null);
    }

    boolean isReady() {
        return held.isEmpty() && isOpen();
    }

    long heldBytes() {
        return heldBytes;
    }

    long sentBytes() {
        return window.sent();
    }

    long acknowledgedBytes() {
        return window.acknowledged();
    }

    void send(List<byte[]> replies) {
        for (byte[] reply : replies) {
            held.add(reply);
            heldBytes += reply.length;
        }
        drain();
    }

    /** Sends a reply before those that wait for the window, unless one of them is a barrier. */
    void sendAhead(byte[] reply) {
        if (barrier > 0) {
            send(List.of(reply));
        } else {
            window.advance(time.nanoTime());
            write(List.of(reply));
        }
    }

    /**
     * Flushes right after the work, if that has sent anything. With a task for each flush, the first of 5,000
     * subscribers would get a message only when it has been queued for the last.
     */
    void batch(Runnable work) {
        batching = true;
        try {
            work.run();
        } finally {
            batching = false;
            if (unflushed) {
                flush();
            }
        }
    }

    /** Nothing will overtake what has been sent so far. */
    void barrier() {
        barrier = held.size();
    }

    /** Takes the payload of a pong. Returns whether it has acknowledged more bytes. */
    boolean acknowledge(ByteBuf pong) {
        window.advance(time.nanoTime());
        boolean advanced = pong.readableBytes() == Long.BYTES && window.acknowledge(pong.getLong(pong.readerIndex()));
        paced |= advanced;
        drain();
        return advanced;
    }

    /** Tells a client that reads parts that its own frame is arriving, because its pings wait behind that. */
    void reportProgress() {
        if (inParts && time.nanoTime() - writtenNanos > PROGRESS_NANOS) {
            writeFrame(Unpooled.wrappedBuffer(PART));
        }
    }

    /** Writes all that is held, and paces no more. */
    void release() {
        paced = false;
        drain();
    }

    /** The client has left, and may need its link for another connection. */
    void discard() {
        held.clear();
        heldBytes = 0;
    }

    private boolean isOpen() {
        return !paced || window.isOpen();
    }

    private void drain() {
        window.advance(time.nanoTime());
        while (!held.isEmpty() && isOpen()) {
            write(takeFrame());
        }
        if (window.needsProbe(0)) {
            // The window has shrunk, and may be closed by bytes that no probe covers.
            probe();
        }
        if (buffers != null) {
            buffers.holds(heldBytes);
        }
    }

    private List<byte[]> takeFrame() {
        List<byte[]> replies = new ArrayList<>(1);
        int bytes = 0;
        do {
            bytes += held.element().length;
            replies.add(held.remove());
        } while (!held.isEmpty() && bytes + held.element().length + replies.size() <= window.frameBytes());
        heldBytes -= bytes;
        barrier = Math.max(0, barrier - replies.size());
        return replies;
    }

    private void write(List<byte[]> replies) {
        byte[] frame = codec.frame(replies);
        int start = 0;
        while (inParts && frame.length - start > window.frameBytes()) {
            int end = start + window.frameBytes();
            // Each part of a text frame must be UTF-8 by itself.
            while ((frame[end] & 0xC0) == 0x80) {
                end--;
            }
            writeFrame(part(PART, frame, start, end));
            start = end;
        }
        writeFrame(start == 0 ? Unpooled.wrappedBuffer(frame) : part(LAST_PART, frame, start, frame.length));
        if (frame.length > FLUSHED_BYTES) {
            flush();
        }
    }

    private static ByteBuf part(byte[] mark, byte[] frame, int start, int end) {
        return Unpooled.wrappedBuffer(Unpooled.wrappedBuffer(mark), Unpooled.wrappedBuffer(frame, start, end - start));
    }

    private void writeFrame(ByteBuf bytes) {
        int size = bytes.readableBytes();
        if (!hasProbed && window.needsProbe(size) && window.sent() > 0) {
            // Ahead of the frame, so that a slow link does not delay the first pong.
            probe();
        }
        window.add(size);
        writtenNanos = time.nanoTime();
        enqueue(codec.isText() ? new TextWebSocketFrame(bytes) : new BinaryWebSocketFrame(bytes));
        if (window.needsProbe(0)) {
            probe();
        }
    }

    private void probe() {
        if (!hasProbed) {
            hasProbed = true;
            var _ = connection.eventLoop().schedule(this::checkFirstPong, FIRST_PONG_SECONDS, TimeUnit.SECONDS);
        }
        enqueue(new PingWebSocketFrame(Unpooled.copyLong(window.probe())));
    }

    /** A frame that fails half written must be the last. */
    private void enqueue(WebSocketFrame frame) {
        unflushed = batching;
        (batching ? connection.write(frame) : connection.writeAndFlush(frame))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    private void checkFirstPong() {
        if (paced && window.acknowledged() == 0 && connection.isActive()) {
            release();
            unpaced.run();
        }
    }

    /** Past what gathers small frames of many connections: each has a copy of its own until it is written. */
    private void flush() {
        unflushed = false;
        if (consolidation != null) {
            consolidation.flush();
        } else {
            connection.flush();
        }
    }
}

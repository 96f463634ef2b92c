package dev.skein.server.access;

import dev.skein.server.runtime.loop.TimeSlices;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;

/**
 * Charges the DATA frames that gRPC keeps to their connection's latest user, also those that no handler has asked for
 * yet, which {@link BufferedCall} cannot see. gRPC would retain each frame as a slice of the socket's read buffer, so
 * that one byte could hold 64 KiB. It gets copies instead. Thread-safe.
 */
final class BufferedFrames extends Http2FrameListenerDecorator {

    /** What the objects of a frame take, about. */
    private static final int FRAME_BYTES = 192;

    /** Whole units are charged, so that a connection with a few small frames costs nothing and is never closed. */
    private static final int UNIT_BYTES = 8 << 10;

    private final UserBuffers buffers;

    /** Whether all its calls so far, and at least one, were those of services. */
    private volatile boolean trusted;

    private long share = TimeSlices.UNIDENTIFIED;
    private long heldBytes;
    private long chargedBytes;
    private boolean closed;

    private BufferedFrames(Http2FrameListener grpc, UserBuffers buffers) {
        super(grpc);
        this.buffers = buffers;
    }

    /** Call it on the connection's event loop, before its first DATA frame. */
    static BufferedFrames install(Channel connection, UserBuffers buffers) {
        Http2ConnectionDecoder decoder =
                connection.pipeline().get(Http2ConnectionHandler.class).decoder();
        BufferedFrames frames = new BufferedFrames(decoder.frameListener(), buffers);
        decoder.frameListener(frames);
        connection.closeFuture().addListener(done -> frames.close());
        return frames;
    }

    /** A call of this {@link Caller#share} has begun. */
    synchronized void calledBy(long caller) {
        trusted = caller == Caller.SERVICE_SHARE && share == TimeSlices.UNIDENTIFIED;
        if (caller != Caller.SERVICE_SHARE && caller != share) {
            buffers.add(share, -chargedBytes);
            share = caller;
            buffers.add(share, chargedBytes);
        }
    }

    @Override
    public int onDataRead(ChannelHandlerContext context, int stream, ByteBuf data, int padding, boolean last)
            throws Http2Exception {
        if (trusted) {
            return super.onDataRead(context, stream, data, padding, last);
        }
        Copy copy = new Copy(ByteBufUtil.getBytes(data));
        long before = count(0);
        count(copy.cost);
        try {
            return super.onDataRead(context, stream, copy, padding, last);
        } finally {
            copy.release();
            // A call that reads has been failed by now if its user is beyond the limit.
            if (hasGrownBeyondLimit(before)) {
                // Closing through the HTTP/2 handler would wait for the calls to end.
                var _ = context.close();
            }
        }
    }

    private synchronized void close() {
        closed = true;
        count(0);
    }

    private synchronized boolean hasGrownBeyondLimit(long chargedBefore) {
        return chargedBytes > chargedBefore && buffers.refusal(share) != null;
    }

    /** Returns the charge. */
    private synchronized long count(int bytes) {
        heldBytes += bytes;
        long charge = closed ? 0 : heldBytes / UNIT_BYTES * UNIT_BYTES;
        buffers.add(share, charge - chargedBytes);
        chargedBytes = charge;
        return charge;
    }

    private final class Copy extends UnpooledHeapByteBuf {
        final int cost;

        Copy(byte[] bytes) {
            super(UnpooledByteBufAllocator.DEFAULT, bytes, bytes.length);
            cost = bytes.length + FRAME_BYTES;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            count(-cost);
        }
    }
}

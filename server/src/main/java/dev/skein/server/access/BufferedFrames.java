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
 * Bounds what gRPC keeps for a connection's DATA frames, apart from the bytes that {@link BufferedCall} counts. gRPC
 * retains each frame as a slice of the socket's read buffer, so one byte can hold 64 KiB. This gives it copies instead,
 * and charges the small ones to the connection's latest user until gRPC releases them. Thread-safe.
 */
final class BufferedFrames extends Http2FrameListenerDecorator {

    /** The objects of a larger frame are small beside its bytes. */
    private static final int SMALL_FRAME_BYTES = 1 << 10;

    /** What the objects of a frame take, about. */
    private static final int FRAME_BYTES = 192;

    /** Frames are charged in groups, so that a connection with a few costs nothing and is never closed. */
    private static final int GROUP_FRAMES = 64;

    private final UserBuffers buffers;

    /** Whether all its calls so far, and at least one, were those of services. */
    private volatile boolean trusted;

    private long share = TimeSlices.UNIDENTIFIED;
    private long frames;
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
        if (copy.small && !count(1)) {
            // Closing through the HTTP/2 handler would wait for the calls to end.
            var unused = context.close();
        }
        try {
            return super.onDataRead(context, stream, copy, padding, last);
        } finally {
            copy.release();
        }
    }

    private synchronized void close() {
        closed = true;
        count(0);
    }

    /** Returns false if the charge has grown while the user is beyond the limit. */
    private synchronized boolean count(int more) {
        frames += more;
        long bytes = closed ? 0 : frames / GROUP_FRAMES * GROUP_FRAMES * FRAME_BYTES;
        long growth = bytes - chargedBytes;
        chargedBytes = bytes;
        buffers.add(share, growth);
        return growth <= 0 || buffers.refusal(share) == null;
    }

    private final class Copy extends UnpooledHeapByteBuf {
        final boolean small;

        Copy(byte[] bytes) {
            super(UnpooledByteBufAllocator.DEFAULT, bytes, bytes.length);
            small = bytes.length < SMALL_FRAME_BYTES;
        }

        @Override
        protected void deallocate() {
            super.deallocate();
            if (small) {
                count(-1);
            }
        }
    }
}

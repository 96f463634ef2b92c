package dev.skein.server.runtime;

import com.google.common.primitives.Ints;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import java.util.concurrent.TimeUnit;

/**
 * Paces the responses of one connection: its HTTP/2 window is about what has arrived in the last second. gRPC's own
 * window starts at 1 MiB and only grows, so TCP would fill a slow link's queue, in which all other connections wait.
 * On a fast link, the window doubles with each round trip. Owned by the connection's event loop.
 */
final class ReceiveWindow extends ChannelInboundHandlerAdapter {
    /** HTTP/2's default. The channel must be built with it, which also turns gRPC's tuning off. */
    static final int INITIAL_BYTES = 65_535;

    /** 1.3 s at 100 kbit/s. */
    private static final int BYTES_MIN = 16 << 10;

    /** A window cannot be taken back, so this much still arrives unpaced when a fast link turns slow. */
    private static final int BYTES_MAX = 1 << 20;

    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A longer pause means that the link is idle. It counts no further, so the window grows at any round trip. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private final Http2Connection connection;
    private double recentBytes;
    private long recentNanos = System.nanoTime();

    private ReceiveWindow(Http2Connection connection) {
        this.connection = connection;
    }

    /** Returns false while the connection's handshake has not reached HTTP/2. */
    static boolean install(ChannelPipeline pipeline) {
        ChannelHandlerContext context = pipeline.context(Http2ConnectionHandler.class);
        if (context == null) {
            return false;
        }
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        // Directly before it, bytes are decrypted and decompressed, as flow control counts them.
        pipeline.addBefore(context.name(), null, new ReceiveWindow(http2.connection()));
        Http2Settings onlyTheConnectionLimits = new Http2Settings().initialWindowSize(BYTES_MAX);
        var unused = http2.encoder().writeSettings(context, onlyTheConnectionLimits, context.newPromise());
        return true;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        long now = System.nanoTime();
        recentBytes *= Math.exp(-Math.min(now - recentNanos, PAUSE_NANOS_MAX) / DECAY_NANOS);
        recentBytes += message instanceof ByteBuf bytes ? bytes.readableBytes() : 0;
        recentNanos = now;
        context.fireChannelRead(message);
    }

    /** The HTTP/2 handler flushes the update. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Http2Exception {
        Http2LocalFlowController flow = connection.local().flowController();
        int wanted = Ints.constrainToRange((int) recentBytes, BYTES_MIN, BYTES_MAX);
        int present = flow.initialWindowSize(connection.connectionStream());
        flow.incrementWindowSize(connection.connectionStream(), wanted - present);
        context.fireChannelReadComplete();
    }
}

package dev.skein.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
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
 * window starts at 1 MiB and only grows, so TCP would fill a slow link's queue, in which all other streams and
 * connections wait. On a fast link, the window doubles with each round trip. Needs grpc-netty.
 *
 * @param bytesMin the window of an idle connection
 * @param bytesMax a window cannot be taken back, so this much still arrives unpaced when a fast link turns slow
 */
public record ReceiveWindow(int bytesMin, int bytesMax) {
    /** HTTP/2's default. The channel must be built with it, which also turns gRPC's tuning off. */
    public static final int INITIAL_BYTES = 65_535;

    private static final double DECAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A longer pause means that the link is idle. It counts no further, so the window grows at any round trip. */
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    /** Paces a new socket, from the end of its handshake on. gRPC has no hook for that moment. */
    public void addTo(Channel socket) {
        socket.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
                boolean installed = install(context.pipeline());
                context.fireChannelRead(message);
                if (installed && !context.isRemoved()) {
                    context.pipeline().remove(this);
                }
            }
        });
    }

    private boolean install(ChannelPipeline pipeline) {
        ChannelHandlerContext context = pipeline.context(Http2ConnectionHandler.class);
        if (context == null) {
            return false;
        }
        Http2ConnectionHandler http2 = (Http2ConnectionHandler) context.handler();
        // Directly before it, bytes are decrypted and decompressed, as flow control counts them.
        pipeline.addBefore(context.name(), null, new Resizer(http2.connection(), this));
        Http2Settings onlyTheConnectionLimits = new Http2Settings().initialWindowSize(bytesMax);
        var _ = http2.encoder().writeSettings(context, onlyTheConnectionLimits, context.newPromise());
        return true;
    }

    /** Owned by the connection's event loop. */
    private static final class Resizer extends ChannelInboundHandlerAdapter {
        private final Http2Connection connection;
        private final ReceiveWindow limits;
        private double recentBytes;
        private long recentNanos = System.nanoTime();

        Resizer(Http2Connection connection, ReceiveWindow limits) {
            this.connection = connection;
            this.limits = limits;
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
            int wanted = Math.max(limits.bytesMin, Math.min(limits.bytesMax, (int) recentBytes));
            int present = flow.initialWindowSize(connection.connectionStream());
            flow.incrementWindowSize(connection.connectionStream(), wanted - present);
            context.fireChannelReadComplete();
        }
    }
}

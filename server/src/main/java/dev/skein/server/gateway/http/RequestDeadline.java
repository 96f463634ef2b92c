package dev.skein.server.gateway.http;

import dev.skein.server.gateway.protocol.EdgeLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends connections that take their time: to say what they want, unless it arrives steadily, or to say something more. Stands before the
 * parser, and is told of whole requests.
 */
public final class RequestDeadline extends ChannelInboundHandlerAdapter {

    private static final long REQUEST_SECONDS_MAX = 10;

    /**
     * A load balancer must close an idle connection first, or a request can meet the close and fail. Google's keep one
     * for 600 s, and Cloudflare for 900 s.
     */
    private static final long IDLE_SECONDS_MAX = 920;

    /** A request that has sent this much in its period gets another one, up to the largest body. */
    private static final int PERIOD_BYTES_MIN = 8 << 10;

    private @Nullable Future<?> due;
    private boolean idle;
    private long requestBytes;

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        arm(context, REQUEST_SECONDS_MAX);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (idle) {
            idle = false;
            arm(context, REQUEST_SECONDS_MAX);
        }
        requestBytes += bytes instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        context.fireChannelRead(bytes);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        disarm();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        disarm();
        context.fireChannelInactive();
    }

    /** A request has come whole; how long its answer may take is for whoever answers. */
    public static void received(ChannelHandlerContext context) {
        RequestDeadline deadline = context.pipeline().get(RequestDeadline.class);
        if (deadline != null) {
            deadline.disarm();
        }
    }

    /** What the connection has received since its last response, including the framing of chunks. */
    public static long bytesOfRequest(ChannelHandlerContext context) {
        RequestDeadline deadline = context.pipeline().get(RequestDeadline.class);
        return deadline == null ? 0 : deadline.requestBytes;
    }

    /** A request has been answered. */
    static void answered(ChannelHandlerContext context) {
        RequestDeadline deadline = context.pipeline().get(RequestDeadline.class);
        if (deadline != null && context.channel().isActive()) {
            deadline.idle = true;
            deadline.requestBytes = 0;
            deadline.arm(context, IDLE_SECONDS_MAX);
        }
    }

    private void arm(ChannelHandlerContext context, long seconds) {
        disarm();
        long before = requestBytes;
        due = context.executor().schedule(() -> expire(context, before), seconds, TimeUnit.SECONDS);
    }

    private void expire(ChannelHandlerContext context, long bytesBefore) {
        if (requestBytes - bytesBefore >= PERIOD_BYTES_MIN && requestBytes <= EdgeLimits.API_BODY_BYTES_MAX) {
            arm(context, REQUEST_SECONDS_MAX);
        } else {
            context.channel().close();
        }
    }

    private void disarm() {
        if (due != null) {
            due.cancel(false);
            due = null;
        }
    }
}

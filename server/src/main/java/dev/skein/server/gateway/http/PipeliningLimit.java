package dev.skein.server.gateway.http;

import dev.skein.server.gateway.protocol.EdgeLimits;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.util.ReferenceCountUtil;

/**
 * Closes a connection whose client sends many requests at once, or sends one while responses are piled up. It would
 * hold the event loop or fill the heap. A client that awaits each response does neither.
 */
public final class PipeliningLimit extends ChannelInboundHandlerAdapter {

    private int requestsOfRead;
    private boolean closed;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!closed
                && message instanceof HttpRequest
                && (++requestsOfRead > EdgeLimits.PIPELINED_REQUESTS_MAX || isPiledUp(context.channel()))) {
            closed = true;
            Unheard.begin(context.pipeline(), 0);
            var _ = context.close();
        }
        if (closed) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }

    /** A closed channel is not writable either, but the request that its client left behind is still served. */
    private static boolean isPiledUp(Channel connection) {
        return connection.isActive() && !connection.isWritable();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        requestsOfRead = 0;
        context.fireChannelReadComplete();
    }
}

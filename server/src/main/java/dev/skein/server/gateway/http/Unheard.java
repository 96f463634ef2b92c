package dev.skein.server.gateway.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpServerCodec;

/**
 * Discards what a client sends on a connection that serves no further request, before it is decoded. Beyond an
 * allowance, it closes the connection.
 */
public final class Unheard extends ChannelInboundHandlerAdapter {

    private long bytesLeft;

    private Unheard(long bytesMax) {
        this.bytesLeft = bytesMax;
    }

    /** Takes the place of the request decoder, also for the bytes that it holds. Responses are still encoded. */
    public static void begin(ChannelPipeline pipeline, long bytesMax) {
        ChannelHandlerContext codec = pipeline.context(HttpServerCodec.class);
        if (codec != null && pipeline.get(Unheard.class) == null) {
            pipeline.addAfter(codec.name(), "unheard", new Unheard(bytesMax));
            ((HttpServerCodec) codec.handler()).removeInboundHandler();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes) {
            bytesLeft -= bytes.readableBytes();
            bytes.release();
            if (bytesLeft < 0) {
                var _ = context.close();
            }
        } else {
            context.fireChannelRead(message);
        }
    }
}

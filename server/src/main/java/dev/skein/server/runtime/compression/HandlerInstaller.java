package dev.skein.server.runtime.compression;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;

/**
 * Puts a handler directly below gRPC's HTTP/2 handler, before any HTTP/2 bytes pass. gRPC has no public hook for that
 * place, so this waits next to the socket for the first write: a TLS handshake record, or else the HTTP/2 preface.
 */
final class HandlerInstaller extends ChannelOutboundHandlerAdapter {

    private final ChannelHandler handler;

    HandlerInstaller(ChannelHandler handler) {
        this.handler = handler;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        ChannelPipeline pipeline = context.pipeline();
        ChannelHandlerContext tls = pipeline.context(SslHandler.class);
        ChannelHandlerContext http2 = pipeline.context(Http2ConnectionHandler.class);
        if (tls != null) {
            pipeline.addAfter(tls.name(), null, handler).remove(this);
            context.write(message, promise);
        } else if (http2 != null) {
            pipeline.addBefore(http2.name(), null, handler).remove(this);
            // Written again from above, so that the handler sees the stream from its first byte.
            http2.write(message, promise);
        } else {
            // A proxy's handshake comes before both.
            context.write(message, promise);
        }
    }
}

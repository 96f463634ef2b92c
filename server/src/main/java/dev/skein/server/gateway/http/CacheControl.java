package dev.skein.server.gateway.http;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Forbids caches to store a response and proxies to transform it, unless it has a {@code Cache-Control} header of its
 * own. A proxy that compresses a stream holds its small messages back. This also covers the responses that Netty writes.
 */
@ChannelHandler.Sharable
public final class CacheControl extends ChannelOutboundHandlerAdapter {

    public static final CacheControl HANDLER = new CacheControl();

    /** For a file that is the same for every user. */
    static final String REVALIDATE = "no-cache, no-transform";

    private static final String NEVER = "no-store, no-transform";

    private CacheControl() {}

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            if (response.status().equals(HttpResponseStatus.SWITCHING_PROTOCOLS)) {
                context.pipeline().remove(this);
            } else if (response.status().code() >= 200 && !response.headers().contains(HttpHeaderNames.CACHE_CONTROL)) {
                response.headers().set(HttpHeaderNames.CACHE_CONTROL, NEVER);
            }
        }
        var _ = context.write(message, promise);
    }
}

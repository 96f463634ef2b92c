package dev.skein.server.runtime.outbound;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.util.ReferenceCountUtil;

/**
 * Handles what AsyncHttpClient does not: it skips interim responses such as 103, and keeps a connection with stray
 * bytes from being used again. One per connection.
 */
final class ResponseFilter extends SimpleChannelInboundHandler<HttpObject> {
    private boolean interim;

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part.decoderResult().isFailure()) {
            // Also on an idle connection, whose decoder would discard the next response.
            context.fireExceptionCaught(part.decoderResult().cause());
            context.close();
            return;
        }
        if (part instanceof HttpResponse response) {
            int status = response.status().code();
            interim = status / 100 == 1;
            if (status == 204 && HttpUtil.getContentLength(response, 0L) != 0) {
                // A 204 ends with its headers, but this server may send a body all the same.
                HttpUtil.setKeepAlive(response, false);
            }
        }
        if (!interim) {
            context.fireChannelRead(ReferenceCountUtil.retain(part));
        }
    }
}

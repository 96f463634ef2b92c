package dev.skein.server.gateway;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Removes the advertised path prefix from requests, because an Ingress has no standard way to rewrite paths. It does so
 * only in front of a route, so that a prefix such as {@code /api} hides none. The console's pages use absolute paths,
 * and stay where they are.
 */
@ChannelHandler.Sharable
final class PathPrefix extends ChannelInboundHandlerAdapter {

    private static final String BEFORE_ROUTE = "(?=/(?:connection|emulation|events|poll|health|ready|api)(?:[/?]|$))";

    private final Pattern prefixed;

    PathPrefix(String prefix) {
        prefixed = Pattern.compile("(?!/console/api/)" + Pattern.quote(prefix) + BEFORE_ROUTE);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof HttpRequest request) {
            Matcher prefix = prefixed.matcher(request.uri());
            if (prefix.lookingAt()) {
                request.setUri(request.uri().substring(prefix.end()));
            }
        }
        context.fireChannelRead(message);
    }
}

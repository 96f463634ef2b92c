package dev.skein.client.internal.grpc;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that a gRPC channel's sockets receive, below TLS and HTTP/2, which pass on only whole frames. */
@ChannelHandler.Sharable
final class ReceivedBytes extends ChannelInboundHandlerAdapter {

    private final AtomicLong bytes = new AtomicLong();

    long count() {
        return bytes.get();
    }

    Channel newSocket() {
        Channel socket = new NioSocketChannel();
        socket.pipeline().addLast(this);
        return socket;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf buffer) {
            bytes.addAndGet(buffer.readableBytes());
        }
        context.fireChannelRead(message);
    }
}

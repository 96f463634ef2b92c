package dev.skein.server.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.server.gateway.protocol.EdgeLimits;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class EdgeSocketsTest {

    @Test
    @EnabledOnOs(OS.LINUX)
    void aClientThatAcknowledgesNothingIsGivenUp() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EdgeSockets.handlers());
        CompletableFuture<Integer> patienceMillis = new CompletableFuture<>();
        try {
            ServerBootstrap port = new ServerBootstrap().group(loops).childHandler(new ChannelInboundHandlerAdapter() {
                @Override
                public void channelActive(ChannelHandlerContext connection) {
                    patienceMillis.complete(
                            connection.channel().config().getOption(EpollChannelOption.TCP_USER_TIMEOUT));
                }
            });
            EdgeSockets.use(port, EdgeLimits.UNACKNOWLEDGED_MILLIS_MAX);
            Channel listening =
                    port.bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
            InetSocketAddress address = (InetSocketAddress) listening.localAddress();
            try (Socket client = new Socket(address.getAddress(), address.getPort())) {
                assertEquals(EdgeLimits.UNACKNOWLEDGED_MILLIS_MAX, patienceMillis.get(10, TimeUnit.SECONDS));
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}

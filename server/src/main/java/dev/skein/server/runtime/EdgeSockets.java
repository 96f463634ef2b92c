package dev.skein.server.runtime;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;

/**
 * The edge's sockets: Linux's own where Netty's native part can be loaded, else the JDK's. Only the former give a client up when it has acknowledged nothing
 * for a while; with the JDK's a client that vanished and can't be asked whether it is there, as one of server-sent events, stays until the system has had
 * enough of sending again, which takes a quarter of an hour.
 */
public final class EdgeSockets {

    private static final boolean NATIVE = Epoll.isAvailable();

    private EdgeSockets() {}

    /** What event loops for such sockets run on. */
    public static IoHandlerFactory handlers() {
        return NATIVE ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
    }

    public static void use(ServerBootstrap port, int unacknowledgedMillisMax) {
        if (NATIVE) {
            port.channel(EpollServerSocketChannel.class)
                    .childOption(EpollChannelOption.TCP_USER_TIMEOUT, unacknowledgedMillisMax);
        } else {
            port.channel(NioServerSocketChannel.class);
        }
    }
}

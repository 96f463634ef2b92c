package dev.skein.server.runtime.tls;

import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.socket.SocketChannel;
import java.util.List;
import java.util.function.Supplier;

/** Protects a node's ports and its connections to other nodes. Safe for any thread. */
public interface NodeTransport extends AutoCloseable {

    /** The port for other nodes. */
    void protectPeerPort(NettyServerBuilder port);

    /** The port for clients. */
    void protectClientPort(NettyServerBuilder port);

    /** A connection to another node's peer port. */
    void protect(NettyChannelBuilder connection);

    /** The same for a connection that uses these sockets. */
    default void protect(NettyChannelBuilder connection, Supplier<SocketChannel> sockets) {
        protect(connection.channelFactory(sockets::get));
    }

    /** The services of the peer port, with whatever must be checked before they hear of a call. */
    List<ServerServiceDefinition> guarded(List<ServerServiceDefinition> services);

    @Override
    void close();
}

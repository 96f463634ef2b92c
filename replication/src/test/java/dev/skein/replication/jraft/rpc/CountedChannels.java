package dev.skein.replication.jraft.rpc;

import dev.skein.wire.SocketBytes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;

/** Plaintext channels whose received bytes count as heartbeats, like those of a server. */
public final class CountedChannels {
    private static final EventLoopGroup SOCKETS =
            new MultiThreadIoEventLoopGroup(new DefaultThreadFactory("sockets", true), NioIoHandler.newFactory());

    private CountedChannels() {}

    public static ManagedChannel build(NettyChannelBuilder builder) {
        return SocketBytes.counted(sockets -> builder.usePlaintext()
                .eventLoopGroup(SOCKETS)
                .channelFactory(sockets::get)
                .build());
    }
}

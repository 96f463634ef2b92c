package dev.skein.server.runtime;

import dev.skein.core.Limits;
import dev.skein.router.ReconnectingChannel;
import dev.skein.server.runtime.tls.NodeTransport;
import dev.skein.wire.SocketBytes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.SocketChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.logging.Logger;

/**
 * Makes connections to other nodes. Making one never blocks: it connects when it is first used. Whoever asks owns and closes it;
 * the threads are shared. Keep-alive finds a connection whose other end has silently gone.
 */
public final class ChannelFactory implements Function<String, ManagedChannel> {

    private static final long KEEP_ALIVE_MILLIS = 5_000;
    private static final long KEEP_ALIVE_TIMEOUT_MILLIS = 3_000;

    /** Held, because a logger that nobody holds forgets its settings. */
    private static final Logger CHANNEL_LOG = Logger.getLogger("io.grpc.internal.ManagedChannelImpl");

    static {
        // The name of a node that is down often does not resolve. The failed call reports it, without a stack trace.
        CHANNEL_LOG.setFilter(entry -> !String.valueOf(entry.getMessage()).contains("Failed to resolve name"));
    }

    private final EventLoops loops;
    private final NodeTransport transport;

    public ChannelFactory(EventLoops loops, NodeTransport transport) {
        this.loops = loops;
        this.transport = transport;
    }

    /** A connection to {@code host:port}. */
    @Override
    public ManagedChannel apply(String address) {
        NettyChannelBuilder builder = builder(address);
        return SocketBytes.counted(sockets -> build(builder, sockets));
    }

    /** The same for large responses, which must not fill a slow link's queue. */
    public ManagedChannel paced(String address) {
        NettyChannelBuilder builder = builder(address);
        return SocketBytes.paced(builder, sockets -> build(builder, sockets));
    }

    private NettyChannelBuilder builder(String address) {
        return NettyChannelBuilder.forTarget(address)
                .eventLoopGroup(loops.peers())
                .executor(loops.services())
                .offloadExecutor(loops.connects())
                .maxInboundMessageSize(Limits.GRPC_MESSAGE_BYTES_MAX)
                .keepAliveTime(KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS)
                .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .disableRetry();
    }

    private ManagedChannel build(NettyChannelBuilder builder, Supplier<SocketChannel> sockets) {
        transport.protect(builder, sockets);
        return ReconnectingChannel.build(builder, loops.peers());
    }
}

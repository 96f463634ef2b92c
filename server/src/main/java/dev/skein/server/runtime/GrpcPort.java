package dev.skein.server.runtime;

import com.google.common.util.concurrent.RateLimiter;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.proto.node.v1.NodeServiceGrpc;
import dev.skein.proto.replication.v1.RaftLinkGrpc;
import dev.skein.server.config.Address;
import dev.skein.server.config.NodeConfig;
import dev.skein.server.runtime.loop.ReadTurns;
import dev.skein.server.runtime.rpc.CallBytes;
import dev.skein.server.runtime.rpc.MalformedRequests;
import dev.skein.server.runtime.startup.PortInUse;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;

/** One listening port with its services. */
public final class GrpcPort implements AutoCloseable {

    /** Calls at once on one connection: a client has a handful, a node at most one stream per kind and peer. */
    private static final int CALLS_PER_CONNECTION_MAX = 1_024;

    /** Calls that a connection may take back in that time: many at once run into their deadlines when a region is lost, but not for long. */
    private static final int RESETS_MAX = 10_000;

    private static final int RESETS_SECONDS = 10;

    private static final int HEADERS_BYTES_MAX = 16 << 10;

    /** Held, because a logger that nobody holds forgets its settings. */
    private static final Logger STREAM_LOG = Logger.getLogger("io.grpc.netty.NettyServerStream");

    private static final Logger CONNECTION_LOG = Logger.getLogger("io.grpc.netty.NettyServerHandler");

    private static final Logger TRANSPORT_LOG = Logger.getLogger("io.grpc.netty.NettyServerTransport.connections");

    /** These log a stack trace for each call that fails unexpectedly, and a client can repeat such a call. */
    private static final List<Logger> CALL_LOGS = List.of(
            Logger.getLogger("io.grpc.internal.SerializingExecutor"),
            Logger.getLogger("io.grpc.internal.SerializeReentrantCallsDirectExecutor"),
            Logger.getLogger("io.grpc.internal.ServerCallImpl"),
            Logger.getLogger("io.grpc.internal.ServerImpl"));

    private static final double LOG_RECORDS_PER_SECOND = 0.1;

    static {
        // It logs a stack trace at INFO for every client that speaks the wrong protocol, such as TLS to plaintext.
        TRANSPORT_LOG.setLevel(Level.WARNING);
        // What a client does to its own stream, a frame over the limit or leaving before it has taken everything, is no
        // trouble of the node; each would leave a stack trace in the log.
        STREAM_LOG.setLevel(Level.OFF);
        RateLimiter connections = RateLimiter.create(LOG_RECORDS_PER_SECOND);
        CONNECTION_LOG.setFilter(
                entry -> !(entry.getThrown() instanceof Http2Exception.StreamException) && connections.tryAcquire());
        RateLimiter calls = RateLimiter.create(LOG_RECORDS_PER_SECOND);
        CALL_LOGS.forEach(log -> log.setFilter(entry -> calls.tryAcquire()));
    }

    private final Server server;

    private GrpcPort(Server server) {
        this.server = server;
    }

    /** Opens the port for other nodes. */
    public static GrpcPort peer(
            NodeConfig node,
            List<ServerServiceDefinition> services,
            EventLoops loops,
            Consumer<NettyServerBuilder> protection) {
        String option = node.peerListen().equals(node.self().peer()) ? "node.peer" : "node.listen.peer";
        // On a slow link, the ping waits behind a page.
        Consumer<NettyServerBuilder> progress = builder -> builder.keepAliveTimeout(2, TimeUnit.MINUTES);
        return open(option, node.peerListen(), services, loops, loops.peers(), protection.andThen(progress));
    }

    /** Opens the port for clients. */
    public static GrpcPort client(
            NodeConfig node,
            String address,
            List<ServerServiceDefinition> services,
            EventLoops loops,
            Consumer<NettyServerBuilder> protection) {
        String option = node.clientListen().equals(node.self().client()) ? "node.client" : "node.listen.client";
        Consumer<NettyServerBuilder> fairness =
                builder -> builder.withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new ReadTurns(System::nanoTime));
        return open(
                option,
                address,
                services.stream().map(MalformedRequests::refusedBy).toList(),
                loops,
                loops.io(),
                fairness.andThen(new ConnectionBytes()::install).andThen(protection));
    }

    /**
     * Opens the port.
     *
     * @param option name of the option that set the address, for the message
     * @param workers event loops of its connections
     * @param protection how its connections are protected
     * @throws StartException when the port is taken
     */
    public static GrpcPort open(
            String option,
            String address,
            List<ServerServiceDefinition> services,
            EventLoops loops,
            EventLoopGroup workers,
            Consumer<NettyServerBuilder> protection) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(Address.socket(address))
                .bossEventLoopGroup(loops.acceptor())
                .workerEventLoopGroup(workers)
                .channelType(NioServerSocketChannel.class)
                .executor(loops.services())
                .callExecutor(new StreamExecutor())
                .addStreamTracerFactory(CallBytes.FACTORY)
                .maxInboundMessageSize(Limits.GRPC_MESSAGE_BYTES_MAX)
                .maxInboundMetadataSize(HEADERS_BYTES_MAX)
                .maxConcurrentCallsPerConnection(CALLS_PER_CONNECTION_MAX)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(20, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS);
        protection.accept(builder);
        services.forEach(builder::addService);
        Server server = builder.build();
        try {
            server.start();
        } catch (IOException refused) {
            throw PortInUse.orOther(option, address, refused);
        }
        return new GrpcPort(server);
    }

    /** The handlers of long streams only queue what comes, so that the event loop runs them itself. */
    private static final class StreamExecutor implements ServerCallExecutorSupplier {

        private static final Set<String> SERVICES = Set.of(RaftLinkGrpc.SERVICE_NAME, GossipGrpc.SERVICE_NAME);
        private static final Set<String> METHODS = Set.of(
                MessagingGrpc.getSessionMethod().getFullMethodName(),
                NodeServiceGrpc.getForwardMethod().getFullMethodName(),
                NodeServiceGrpc.getFollowMethod().getFullMethodName());

        /** Null: the port's own executor. */
        @Override
        public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata headers) {
            MethodDescriptor<Q, A> method = call.getMethodDescriptor();
            boolean queues = SERVICES.contains(method.getServiceName()) || METHODS.contains(method.getFullMethodName());
            return queues ? Runnable::run : null;
        }
    }

    /** Takes no new calls, gives running ones a moment, then ends them. */
    @Override
    public void close() {
        server.shutdown();
        try {
            if (!server.awaitTermination(500, TimeUnit.MILLISECONDS)) {
                server.shutdownNow();
                server.awaitTermination(500, TimeUnit.MILLISECONDS);
            }
        } catch (InterruptedException stopNow) {
            server.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }
}

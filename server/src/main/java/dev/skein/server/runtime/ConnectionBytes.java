package dev.skein.server.runtime;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that arrive on each connection of a port, next to the socket. gRPC reports only whole HTTP/2 frames,
 * and on a slow link one of those takes longer than a heartbeat timeout. Thread-safe.
 */
public final class ConnectionBytes implements ServerInterceptor {

    /** Set for the transport filters that are added to the port after {@link #install}. */
    public static final Attributes.Key<Channel> SOCKET = Attributes.Key.create("skein-socket");

    private static final Context.Key<LongSupplier> OF_CALL = Context.keyWithDefault("connection bytes", () -> 0);

    private record Addresses(
            @Nullable SocketAddress local, @Nullable SocketAddress remote) {}

    private final Map<Addresses, Counter> open = new ConcurrentHashMap<>();

    /** The count of the present call's connection. It stays 0 on a port that does not count. */
    public static LongSupplier ofCall() {
        return OF_CALL.get();
    }

    /** Makes a port count. This replaces its channel factory. */
    void install(NettyServerBuilder port) {
        port.channelFactory(this::listener).intercept(this).addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                Counter counter = counterOf(connection);
                return counter == null
                        ? connection
                        : connection.toBuilder().set(SOCKET, counter.socket).build();
            }
        });
    }

    private @Nullable Counter counterOf(Attributes connection) {
        return open.get(new Addresses(
                connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR), connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
    }

    private ServerChannel listener() {
        ServerChannel listener = new NioServerSocketChannel();
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                ((Channel) accepted).pipeline().addLast(new Counter((Channel) accepted));
                context.fireChannelRead(accepted);
            }
        });
        return listener;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Counter counter = counterOf(call.getAttributes());
        if (counter == null) {
            return next.startCall(call, headers);
        }
        Context context = Context.current().withValue(OF_CALL, counter.bytes::get);
        Context before = context.attach();
        try {
            return next.startCall(call, headers);
        } finally {
            context.detach(before);
        }
    }

    private final class Counter extends ChannelInboundHandlerAdapter {

        private final AtomicLong bytes = new AtomicLong();
        private final Channel socket;
        private @Nullable Addresses addresses;

        Counter(Channel socket) {
            this.socket = socket;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            addresses = new Addresses(
                    context.channel().localAddress(), context.channel().remoteAddress());
            open.put(addresses, this);
            context.fireChannelActive();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            bytes.addAndGet(((ByteBuf) message).readableBytes());
            context.fireChannelRead(message);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (addresses != null) {
                open.remove(addresses, this);
            }
            context.fireChannelInactive();
        }
    }
}

package dev.skein.wire;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the sockets of a channel receive. gRPC reports nothing of a cancelled call's response, or of a frame or
 * compressed block that is incomplete. Needs grpc-netty. Thread-safe.
 */
public final class SocketBytes {
    private static final Map<Channel, AtomicLong> RECEIVED = Collections.synchronizedMap(new WeakHashMap<>());

    /** The smallest window takes 1.3 s at 100 kbit/s. */
    private static final ReceiveWindow WINDOW = new ReceiveWindow(16 << 10, 1 << 20);

    private SocketBytes() {}

    /** Builds a channel from NIO sockets whose bytes are counted. */
    public static ManagedChannel counted(Function<Supplier<SocketChannel>, ManagedChannel> build) {
        return counted(null, build);
    }

    /** The same, and the sockets get the {@link ReceiveWindow} of links between nodes. */
    public static ManagedChannel paced(
            NettyChannelBuilder builder, Function<Supplier<SocketChannel>, ManagedChannel> build) {
        return paced(builder, WINDOW, build);
    }

    /** The same with another window. */
    public static ManagedChannel paced(
            NettyChannelBuilder builder,
            ReceiveWindow window,
            Function<Supplier<SocketChannel>, ManagedChannel> build) {
        builder.flowControlWindow(ReceiveWindow.INITIAL_BYTES);
        return counted(window, build);
    }

    private static ManagedChannel counted(
            @Nullable ReceiveWindow window, Function<Supplier<SocketChannel>, ManagedChannel> build) {
        AtomicLong received = new AtomicLong();
        ManagedChannel channel = build.apply(() -> new CountingSocket(received, window));
        RECEIVED.put(channel, received);
        return channel;
    }

    /** Always 0 for a channel that was built elsewhere. */
    public static long received(Channel channel) {
        return counter(channel).getAsLong();
    }

    /** The same for a caller that asks often. */
    public static LongSupplier counter(Channel channel) {
        AtomicLong received = RECEIVED.get(channel);
        return received == null ? () -> 0 : received::get;
    }

    private static final class CountingSocket extends NioSocketChannel {
        private final AtomicLong received;

        CountingSocket(AtomicLong received, @Nullable ReceiveWindow window) {
            this.received = received;
            if (window != null) {
                window.addTo(this);
            }
        }

        @Override
        protected int doReadBytes(ByteBuf into) throws Exception {
            int bytes = super.doReadBytes(into);
            received.addAndGet(Math.max(0, bytes));
            return bytes;
        }
    }
}

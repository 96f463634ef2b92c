package dev.skein.server.runtime.compression;

import com.codahale.metrics.MetricRegistry;
import com.github.luben.zstd.util.Native;
import dev.skein.server.runtime.tls.NodeTransport;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds compression to a transport's peer port and to its connections to other nodes. For that it replaces their channel
 * factories. Thread-safe.
 */
public final class CompressingTransport implements NodeTransport {

    private static final Logger log = LoggerFactory.getLogger(CompressingTransport.class);

    private final NodeTransport transport;
    private final String region;
    private final CompressionMetrics metrics;

    private CompressingTransport(NodeTransport transport, String region, CompressionMetrics metrics) {
        this.transport = transport;
        this.region = region;
        this.metrics = metrics;
    }

    /**
     * Returns the transport unchanged, with a warning, if Zstandard's native library cannot be loaded.
     *
     * @param region this node's
     * @param libraryDirectory where the library is extracted; the file is deleted once it is loaded
     */
    public static NodeTransport wrap(
            NodeTransport transport, String region, Path libraryDirectory, MetricRegistry metrics) {
        try {
            Native.load(libraryDirectory.toFile());
        } catch (LinkageError failed) {
            log.warn(
                    "cannot load the Zstandard library from {}: {}. Traffic to other regions is not compressed.",
                    libraryDirectory,
                    failed.toString());
            return transport;
        }
        return new CompressingTransport(transport, region, CompressionMetrics.register(metrics));
    }

    @Override
    public void protectPeerPort(NettyServerBuilder port) {
        transport.protectPeerPort(port);
        port.channelFactory(this::listener);
        port.compressorRegistry(SecretMarker.encodings()).intercept(new SecretMarker());
    }

    @Override
    public void protectClientPort(NettyServerBuilder port) {
        transport.protectClientPort(port);
    }

    @Override
    public void protect(NettyChannelBuilder connection) {
        protect(connection, NioSocketChannel::new);
    }

    @Override
    public void protect(NettyChannelBuilder connection, Supplier<SocketChannel> sockets) {
        transport.protect(connection);
        connection.channelFactory(() -> prepare(sockets.get(), true));
        connection.compressorRegistry(SecretMarker.encodings()).intercept(new SecretMarker());
    }

    @Override
    public List<ServerServiceDefinition> guarded(List<ServerServiceDefinition> services) {
        return transport.guarded(services);
    }

    @Override
    public void close() {
        transport.close();
    }

    private ServerChannel listener() {
        ServerChannel listener = new NioServerSocketChannel();
        listener.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object accepted) {
                context.fireChannelRead(prepare((Channel) accepted, false));
            }
        });
        return listener;
    }

    private Channel prepare(Channel connection, boolean caller) {
        connection.pipeline().addLast(new HandlerInstaller(new CompressionHandler(region, caller, metrics)));
        return connection;
    }
}

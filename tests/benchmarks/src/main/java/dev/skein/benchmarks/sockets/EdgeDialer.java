package dev.skein.benchmarks.sockets;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolConfig;
import io.netty.handler.codec.http.websocketx.WebSocketClientProtocolHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens WebSockets to the edge, all on one thread. Thread-safe. */
public final class EdgeDialer implements AutoCloseable {

    public static final String GATEWAY_PATH = "/connection/websocket";

    private static final int ANSWER_BYTES_MAX = 8 << 10;
    private static final int FRAME_BYTES_MAX = 1 << 20;
    private static final int CONNECT_MILLIS = 5_000;
    private static final int SOURCES = 200;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("bench-sockets", true), NioIoHandler.newFactory());
    private final AtomicInteger dialled = new AtomicInteger();
    private final boolean spreadsSources;

    public EdgeDialer() {
        this(false);
    }

    /**
     * @param spreadsSources whether to connect from many loopback addresses, as only Linux allows. From one address,
     *     its search for a free port takes milliseconds once a server has 14,000 connections.
     */
    public EdgeDialer(boolean spreadsSources) {
        this.spreadsSources = spreadsSources;
    }

    /**
     * Opens a WebSocket.
     *
     * @param address host and port
     * @param socket told what becomes of it
     */
    public void dial(String address, EdgeSocket socket) {
        dial(address, GATEWAY_PATH, "centrifuge-protobuf", socket, failure -> socket.exceptionCaught(null, failure));
    }

    /** The same with the JSON protocol. */
    public void dial(String address, JsonSocket socket) {
        dial(address, GATEWAY_PATH, "centrifuge-json", socket, failure -> socket.end(failure.toString()));
    }

    /** The same to any server. */
    public void dial(String address, String path, StampSocket socket) {
        dial(address, path, null, socket, failure -> socket.exceptionCaught(null, failure));
    }

    private void dial(
            String address, String path, @Nullable String protocol, ChannelHandler socket, Consumer<Throwable> failed) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        int port = Integer.parseInt(address.substring(colon + 1));
        new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.TCP_NODELAY, true)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        connection
                                .pipeline()
                                .addLast(
                                        new HttpClientCodec(),
                                        new HttpObjectAggregator(ANSWER_BYTES_MAX),
                                        new WebSocketClientProtocolHandler(config(address + path, protocol)),
                                        socket);
                    }
                })
                .connect(new InetSocketAddress(host, port), nextSource())
                .addListener((ChannelFutureListener) connected -> {
                    if (!connected.isSuccess()) {
                        failed.accept(connected.cause());
                    }
                });
    }

    /** Null lets the system choose. */
    private @Nullable InetSocketAddress nextSource() {
        int number = dialled.incrementAndGet();
        return spreadsSources ? new InetSocketAddress("127.0.1." + (1 + number % SOURCES), 0) : null;
    }

    private static WebSocketClientProtocolConfig config(String target, @Nullable String protocol) {
        return WebSocketClientProtocolConfig.newBuilder()
                .webSocketUri(URI.create("ws://" + target))
                .subprotocol(protocol)
                .maxFramePayloadLength(FRAME_BYTES_MAX)
                .handleCloseFrames(false)
                .dropPongFrames(true)
                .handshakeTimeoutMillis(CONNECT_MILLIS)
                .build();
    }

    /** Has something done on the thread, later. */
    public void later(Runnable task, long millis) {
        loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}

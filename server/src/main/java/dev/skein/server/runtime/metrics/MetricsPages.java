package dev.skein.server.runtime.metrics;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The metrics port: {@code /metrics} and the probes. One event loop serves all connections without
 * blocking, so a slow or idle client delays nobody. A second thread collects the metrics, so that does not delay
 * probes.
 */
public final class MetricsPages implements AutoCloseable {
    /** Open connections. Reached: the oldest is closed, so idle ones cannot lock a probe out. */
    static final int CONNECTIONS_MAX = 256;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("skein-metrics", true), NioIoHandler.newFactory());
    private final ExecutorService collector =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("skein-metrics-collect", true));
    private final Sources sources;
    private final Duration requestTimeout;
    private int port;

    // Owned by the event loop.
    private final Set<Channel> connections = new LinkedHashSet<>();
    private CompletableFuture<String> scrape = CompletableFuture.completedFuture("");

    /**
     * What the pages show. The two checks must not block.
     *
     * @param metrics the page of metrics
     * @param health why the node needs an operator; empty if it does not
     * @param readiness why the node should get no clients; empty if it should
     * @param rollout empty until the node has found its cluster
     */
    public record Sources(
            Supplier<String> metrics,
            Supplier<String> health,
            Supplier<String> readiness,
            Optional<RolloutProbes> rollout) {
        public Sources(Supplier<String> metrics, Supplier<String> health, Supplier<String> readiness) {
            this(metrics, health, readiness, Optional.empty());
        }
    }

    private MetricsPages(Sources sources, Duration requestTimeout) {
        this.sources = sources;
        this.requestTimeout = requestTimeout;
    }

    /**
     * Opens the port.
     *
     * @throws IOException when the port can't be opened
     */
    public static MetricsPages open(InetSocketAddress address, Sources sources) throws IOException {
        return open(address, sources, REQUEST_TIMEOUT);
    }

    static MetricsPages open(InetSocketAddress address, Sources sources, Duration requestTimeout) throws IOException {
        MetricsPages pages = new MetricsPages(sources, requestTimeout);
        pages.bind(address);
        return pages;
    }

    private void bind(InetSocketAddress address) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        accept(connection);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw bound.cause() instanceof IOException refused ? refused : new IOException(bound.cause());
        }
        port = ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }

    private void accept(Channel connection) {
        if (connections.size() >= CONNECTIONS_MAX) {
            connections.iterator().next().close();
        }
        connections.add(connection);
        connection.closeFuture().addListener(closed -> connections.remove(connection));
        connection
                .pipeline()
                .addLast(new HttpServerCodec(), new MetricsRequest(sources, this::scrape, collector, requestTimeout));
    }

    /** Requests that arrive during a collection share its result. */
    private CompletableFuture<String> scrape() {
        if (scrape.isDone()) {
            scrape = CompletableFuture.supplyAsync(sources.metrics(), collector);
        }
        return scrape;
    }

    /** The port it listens on. */
    public int port() {
        return port;
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(2, TimeUnit.SECONDS);
        collector.shutdown();
        try {
            collector.awaitTermination(1, TimeUnit.SECONDS);
        } catch (InterruptedException stopNow) {
            Thread.currentThread().interrupt();
        }
    }
}

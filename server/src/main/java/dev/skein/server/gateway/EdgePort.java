package dev.skein.server.gateway;

import com.google.common.collect.Iterables;
import dev.skein.core.ByteBudget;
import dev.skein.server.config.Address;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.gateway.api.BodyLimit;
import dev.skein.server.gateway.api.EdgeApi;
import dev.skein.server.gateway.api.UserAdmin;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.console.Console;
import dev.skein.server.gateway.http.CacheControl;
import dev.skein.server.gateway.http.Hosts;
import dev.skein.server.gateway.http.LimitedHeaders;
import dev.skein.server.gateway.http.Origins;
import dev.skein.server.gateway.http.PipeliningLimit;
import dev.skein.server.gateway.http.RequestDeadline;
import dev.skein.server.gateway.http.SocketBuffers;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.transport.SlicedReads;
import dev.skein.server.runtime.EdgeSockets;
import dev.skein.server.runtime.tls.EdgeTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.Supplier;

/** The port that browsers and phones connect to. */
public final class EdgePort implements AutoCloseable {

    private static final long CLOSE_WAIT_MILLIS = 1_000;

    /** All headers of a request; a frame may stand in its first line. */
    private static final int HEADER_BYTES_MAX = 16 << 10;

    private static final int CHUNK_BYTES_MAX = 8 << 10;

    private final Channel listening;

    private EdgePort(Channel listening) {
        this.listening = listening;
    }

    /**
     * Opens the port.
     *
     * @param config where to listen, and the allowed origins and hosts
     * @param tls protects the connections; empty: nothing does
     * @param console to be served there; empty: none
     * @param readiness why the node is not ready; empty if it is
     * @param acceptor takes connections in; like the next of the kind that {@link EdgeSockets} has
     * @throws IOException when it can't be had
     */
    public static EdgePort open(
            EdgeConfig config,
            Optional<EdgeTls> tls,
            Optional<Console> console,
            Supplier<String> readiness,
            EdgeSessions sessions,
            UserAdmin userAdmin,
            EventLoopGroup acceptor,
            EventLoopGroup connections)
            throws IOException {
        EdgeParts parts = sessions.parts();
        EdgeApi api = new EdgeApi(sessions, userAdmin);
        ByteBudget bodies = new ByteBudget(EdgeLimits.API_BUFFER_BYTES_MAX);
        Origins allowed = new Origins(config.origins());
        Hosts hosts = new Hosts(
                config.hostNames(), parts.access().isPresent() && config.hosts().isEmpty());
        Optional<PathPrefix> prefix =
                Optional.of(config.pathPrefix()).filter(path -> !path.isEmpty()).map(PathPrefix::new);
        Optional<ConsolePages> pages = console.map(shown -> new ConsolePages(shown, parts.access()));
        Entrance entrance = new Entrance(parts.loops(), Iterables.size(connections));
        HttpDecoderConfig decoding = new HttpDecoderConfig()
                .setMaxInitialLineLength(EdgeLimits.FRAME_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setMaxChunkSize(CHUNK_BYTES_MAX)
                .setHeadersFactory(new LimitedHeaders(DefaultHttpHeadersFactory.headersFactory()))
                .setTrailersFactory(new LimitedHeaders(DefaultHttpHeadersFactory.trailersFactory()));
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(acceptor, connections)
                .option(ChannelOption.SO_BACKLOG, EdgeLimits.NEWCOMERS_MAX)
                .handler(entrance)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        entrance.enter(connection);
                        connection.pipeline().addLast("slices", new SlicedReads(connection, parts.slicesHere()));
                        tls.ifPresent(present -> connection.pipeline().addLast("tls", present.handler(connection)));
                        parts.access()
                                .map(access -> new SocketBuffers(connection, access.buffers()))
                                .ifPresent(buffers -> connection.pipeline().addLast("buffers", buffers));
                        connection
                                .pipeline()
                                .addLast("deadline", new RequestDeadline())
                                .addLast("flush", new FlushConsolidationHandler(256, true))
                                .addLast("http", new HttpServerCodec(decoding))
                                .addLast("caching", CacheControl.HANDLER)
                                .addLast("pipelining", new PipeliningLimit())
                                .addLast("limit", new BodyLimit(api, bodies))
                                .addLast("body", new HttpObjectAggregator(EdgeLimits.API_BODY_BYTES_MAX))
                                .addLast("edge", new EdgeHttp(sessions, api, allowed, hosts, pages, readiness));
                        prefix.ifPresent(present -> connection.pipeline().addAfter("http", "prefix", present));
                    }
                });
        EdgeSockets.use(bootstrap, EdgeLimits.UNACKNOWLEDGED_MILLIS_MAX);
        var bound = bootstrap.bind(Address.socket(config.listen())).awaitUninterruptibly();
        if (!bound.isSuccess()) {

            throw bound.cause() instanceof IOException refused ? refused : new IOException(bound.cause());
        }
        sessions.started();
        return new EdgePort(bound.channel());
    }

    /** The port, the real one if 0 was asked for. */
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Takes no new connections. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly(CLOSE_WAIT_MILLIS);
    }
}

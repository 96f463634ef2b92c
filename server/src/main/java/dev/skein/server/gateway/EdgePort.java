package dev.skein.server.gateway;

import com.google.common.collect.Iterables;
import dev.skein.core.ByteBudget;
import dev.skein.server.console.Console;
import dev.skein.server.gateway.api.BodyLimit;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.http.Origins;
import dev.skein.server.gateway.http.RequestDeadline;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.tls.EdgeTls;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flush.FlushConsolidationHandler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The port that browsers and phones connect to. */
public final class EdgePort implements AutoCloseable {

    private static final long CLOSE_WAIT_MILLIS = 1_000;

    /** All headers of a request; a frame may stand in its first line. */
    private static final int HEADER_BYTES_MAX = 16 << 10;

    private static final int CHUNK_BYTES_MAX = 8 << 10;

    private final EdgeSessions sessions;
    private final Channel listening;

    private EdgePort(EdgeSessions sessions, Channel listening) {
        this.sessions = sessions;
        this.listening = listening;
    }

    /**
     * Opens the port.
     *
     * @param address where to listen
     * @param tls protects the connections; empty: nothing does
     * @param origins web pages that may connect, as patterns
     * @param console to be served there; empty: none
     * @param readiness why the node is not ready; empty if it is
     * @param acceptor takes connections in; like the next of the kind that {@link EdgeSockets} has
     * @throws IOException when it can't be had
     */
    public static EdgePort open(
            InetSocketAddress address,
            Optional<EdgeTls> tls,
            List<String> origins,
            Optional<Console> console,
            Supplier<String> readiness,
            EdgeParts parts,
            EventLoopGroup acceptor,
            EventLoopGroup connections)
            throws IOException {
        EdgeSessions sessions = new EdgeSessions(parts);
        parts.door().lead(sessions);
        ByteBudget bodies = new ByteBudget(EdgeLimits.API_BUFFER_BYTES_MAX);
        Origins allowed = new Origins(origins);
        Optional<ConsolePages> pages = console.map(shown -> new ConsolePages(shown, parts.access()));
        Entrance entrance = new Entrance(parts.loops(), Iterables.size(connections));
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
                        tls.ifPresent(present -> connection.pipeline().addLast("tls", present.handler(connection)));
                        connection
                                .pipeline()
                                .addLast("deadline", new RequestDeadline())
                                .addLast("flush", new FlushConsolidationHandler(256, true))
                                .addLast(
                                        "http",
                                        new HttpServerCodec(
                                                EdgeLimits.FRAME_BYTES_MAX, HEADER_BYTES_MAX, CHUNK_BYTES_MAX))
                                .addLast("limit", new BodyLimit(sessions.api(), bodies))
                                .addLast("body", new HttpObjectAggregator(EdgeLimits.API_BODY_BYTES_MAX))
                                .addLast("edge", new EdgeHttp(sessions, allowed, pages, readiness));
                    }
                });
        EdgeSockets.use(bootstrap);
        var bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            sessions.close();
            throw bound.cause() instanceof IOException refused ? refused : new IOException(bound.cause());
        }
        return new EdgePort(sessions, bound.channel());
    }

    /** The port, the real one if 0 was asked for. */
    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    /** Sessions open now. */
    public int sessions() {
        return sessions.count();
    }

    /** Subscriptions open now; approximate. */
    public int subscriptions() {
        return sessions.subscriptions();
    }

    /** Ends all sessions, spread evenly over the time, and takes no new ones. */
    public void drain(Duration spread) {
        sessions.drain(spread);
    }

    /** Counts sessions of other protocols, which the limit is for too. */
    public void countBeside(IntSupplier sessions) {
        this.sessions.countBeside(sessions);
    }

    /** Takes no new sessions; the present ones stay. */
    public void refuse() {
        sessions.refuse();
    }

    /** Open sessions that have been told to go. */
    public int told() {
        return sessions.told();
    }

    /** Sessions of at least that age that haven't been told to go. */
    public int staying(Duration age) {
        return sessions.staying(age);
    }

    /**
     * Ends sessions, in slots spread over the time; their clients come again.
     *
     * @param stops whether this node takes no more for now, which is what they are told; else that they are to connect anew
     * @param age of younger ones none goes
     * @param count so many at most
     */
    public void shed(boolean stops, Duration age, Duration spread, int count) {
        sessions.shed(stops ? Farewell.SHUTDOWN : Farewell.FORCE_RECONNECT, age, spread, count);
    }

    /** Takes sessions again. */
    public void undrain() {
        sessions.undrain();
    }

    /** Takes no new connections and ends the present ones. */
    @Override
    public void close() {
        listening.close().awaitUninterruptibly(CLOSE_WAIT_MILLIS);
        sessions.close();
    }
}

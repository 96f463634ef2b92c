package dev.skein.server.runtime;

import dev.skein.server.runtime.loop.IoThreads;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads that all ports and all connections to other nodes share.
 *
 * <p>The service queue has no length limit of its own: a call has at most one task in it, and calls are limited per connection.
 */
public final class EventLoops implements AutoCloseable {

    private static final int SERVICE_THREADS = 4;
    private static final int CONNECT_THREADS_MAX = 8;

    private final EventLoopGroup acceptor;
    private final EventLoopGroup io;
    private final EventLoopGroup peers;
    private final EventLoopGroup edgeAcceptor;
    private final EventLoopGroup edge;
    private final ThreadPoolExecutor services;
    private final ThreadPoolExecutor connects;

    public EventLoops(String node, int threads) {
        acceptor = new IoThreads(1, "skein-accept-" + node);
        io = new IoThreads(threads, "skein-io-" + node);
        peers = new IoThreads(threads, "skein-peers-" + node);
        edgeAcceptor = ofEdge(1, "skein-edge-accept-" + node);
        edge = ofEdge(threads, "skein-edge-" + node);
        services = new ThreadPoolExecutor(
                SERVICE_THREADS,
                SERVICE_THREADS,
                30,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                named("skein-grpc-" + node));
        services.allowCoreThreadTimeOut(true);
        connects = new ThreadPoolExecutor(
                CONNECT_THREADS_MAX,
                CONNECT_THREADS_MAX,
                5,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                named("skein-connect-" + node));
        connects.allowCoreThreadTimeOut(true);
    }

    EventLoopGroup acceptor() {
        return acceptor;
    }

    /** For applications. */
    public EventLoopGroup io() {
        return io;
    }

    /** For other nodes, so that no sign of life waits behind what applications send. */
    public EventLoopGroup peers() {
        return peers;
    }

    public EventLoopGroup edgeAcceptor() {
        return edgeAcceptor;
    }

    /** For browsers and phones, so that nobody else waits while thousands of them come at once. */
    public EventLoopGroup edge() {
        return edge;
    }

    /** The event loop of other nodes' connections that runs the caller; any of them when none does. */
    public Executor current() {
        for (EventExecutor loop : peers) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return peers.next();
    }

    /** Runs gRPC handlers. */
    ThreadPoolExecutor services() {
        return services;
    }

    /** Runs DNS lookups and outgoing TLS handshakes, so that a slow name server does not hold up handlers. */
    ThreadPoolExecutor connects() {
        return connects;
    }

    @Override
    public void close() {
        acceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        io.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        peers.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        edgeAcceptor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        edge.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        services.shutdown();
        connects.shutdown();
    }

    /** Daemon threads of one name, numbered. */
    public static ThreadFactory named(String name) {
        AtomicInteger number = new AtomicInteger();
        return task -> {
            Thread thread = new Thread(task, name + "-" + number.incrementAndGet());
            thread.setDaemon(true);
            return thread;
        };
    }

    /** Not {@link IoThreads}: here those who are connected get their messages before more newcomers are heard. */
    private static EventLoopGroup ofEdge(int threads, String name) {
        return new MultiThreadIoEventLoopGroup(threads, new DefaultThreadFactory(name, true), EdgeSockets.handlers());
    }
}

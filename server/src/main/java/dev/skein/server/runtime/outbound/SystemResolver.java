package dev.skein.server.runtime.outbound;

import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.PromiseNotifier;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Resolves names as the rest of the process does, but off the event loop. Concurrent lookups of a name are merged, so a
 * slow name takes one thread and the queue holds each name once. Called on the client's loop.
 */
final class SystemResolver extends InetNameResolver {
    private static final int THREADS = 4;
    private static final int IDLE_SECONDS = 5;

    private final ThreadPoolExecutor threads;
    private final Map<String, Promise<List<InetAddress>>> lookups = new HashMap<>();

    SystemResolver(String name, EventExecutor loop) {
        super(loop);
        threads = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(name, true));
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
        lookups.computeIfAbsent(host, this::lookUp).addListener(new PromiseNotifier<>(promise));
    }

    @Override
    protected void doResolve(String host, Promise<InetAddress> promise) {
        throw new UnsupportedOperationException("the client asks for all addresses");
    }

    @Override
    public void close() {
        threads.shutdownNow();
        List.copyOf(lookups.values()).forEach(lookup -> lookup.cancel(false));
    }

    private Promise<List<InetAddress>> lookUp(String host) {
        Promise<List<InetAddress>> lookup = executor().newPromise();
        lookup.addListener(done -> lookups.remove(host));
        threads.execute(() -> {
            try {
                lookup.trySuccess(List.of(InetAddress.getAllByName(host)));
            } catch (UnknownHostException | RuntimeException failed) {
                lookup.tryFailure(failed);
            }
        });
        return lookup;
    }
}

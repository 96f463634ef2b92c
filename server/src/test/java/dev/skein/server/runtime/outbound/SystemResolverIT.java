package dev.skein.server.runtime.outbound;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class SystemResolverIT {
    private static final String NAME = "idle-resolver";

    private final EventExecutor loop = new DefaultEventExecutor();
    private final SystemResolver resolver = new SystemResolver(NAME, loop);

    @Test
    void idleThreadsEndAndALaterLookupStartsAnother() throws Exception {
        try {
            assertTrue(resolve().isLoopbackAddress());
            eventually(() -> assertEquals(0, threads()));
            assertTrue(resolve().isLoopbackAddress());
        } finally {
            loop.submit(resolver::close).get();
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).get();
        }
    }

    private InetAddress resolve() throws Exception {
        return loop.submit(() -> resolver.resolveAll("127.0.0.1")).get().get().get(0);
    }

    private static long threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(NAME))
                .count();
    }
}

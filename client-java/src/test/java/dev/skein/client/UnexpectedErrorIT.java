package dev.skein.client;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.twin.TwinCluster;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A class path that lacks one class makes the client throw a real linkage error where it first needs that class. */
@Timeout(60)
class UnexpectedErrorIT {

    @ParameterizedTest
    @CsvSource({
        "refused publish, dev.skein.wire.Errors",
        "publish,         dev.skein.wire.ReceiptRuns",
        "publish,         dev.skein.client.internal.core.SectionFrame",
        "publish,         dev.skein.client.internal.core.ReceiptCursor",
        "publish,         dev.skein.client.internal.core.Heartbeat",
        "history,         dev.skein.client.internal.grpc.FrameCodec",
        "subscribe,       dev.skein.client.internal.core.Wire",
        "enter,           dev.skein.client.internal.grpc.PresenceLink"
    })
    void failsTheFutureWithTheErrorAsItsCause(String call, String missing) throws Exception {
        @SuppressWarnings("unchecked")
        var application = (BiFunction<String, String, Throwable>) new LoaderWithout(missing)
                .loadClass(Application.class.getName())
                .getConstructor()
                .newInstance();
        try (TwinCluster cluster = new TwinCluster()) {
            Throwable failure = application.apply(cluster.node("us-a", "us").endpoint(), call);

            assertTrue(failure.getMessage().startsWith("INTERNAL: unexpected error"), failure::toString);
            assertInstanceOf(NoClassDefFoundError.class, failure.getCause());
        }
    }

    /** Makes one call at an endpoint and returns its failure. Its timeouts are longer than the test's. */
    public static final class Application implements BiFunction<String, String, Throwable> {

        @Override
        public Throwable apply(String endpoint, String call) {
            try (SkeinClient client = SkeinClient.builder()
                    .endpoints(endpoint)
                    .publishTimeout(Duration.ofHours(1))
                    .requestTimeout(Duration.ofHours(1))
                    .build()) {
                CompletableFuture<?> future = switch (call) {
                    case "refused publish" -> client.publish("missing:room", OutgoingMessage.of("x"));
                    case "publish" -> client.publish("room", OutgoingMessage.of("x"));
                    case "history" -> client.history(HistoryQuery.oldestFirst("room"));
                    case "enter" -> client.presence("room").enter(Payload.of("x"));
                    default ->
                        client.subscribe("room", SubscribeOptions.fromLatest(), event -> {})
                                .started();
                };
                Throwable failure = future.handle((result, thrown) -> thrown).join();
                return failure instanceof SkeinException ? failure : failure.getCause();
            }
        }
    }

    /** Loads the client and the application anew, except for one class. */
    private static final class LoaderWithout extends ClassLoader {

        private final String missing;

        LoaderWithout(String missing) {
            super(UnexpectedErrorIT.class.getClassLoader());
            this.missing = missing;
        }

        @Override
        protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (name.equals(missing)) {
                throw new ClassNotFoundException(name);
            }
            if (!name.startsWith("dev.skein.client.") && !name.startsWith("dev.skein.wire.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                byte[] bytes = file.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException unreadable) {
                throw new ClassNotFoundException(name, unreadable);
            }
        }
    }
}

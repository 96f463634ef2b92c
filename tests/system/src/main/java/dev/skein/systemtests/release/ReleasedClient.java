package dev.skein.systemtests.release;

import dev.skein.local.history.History;
import dev.skein.local.run.ReleasedBuild;
import dev.skein.local.traffic.Tally;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * An application on the released client library, in a class loader of its own. It publishes and subscribes, and
 * records both in the run's history, so that every checker covers it.
 */
public interface ReleasedClient extends AutoCloseable {

    /**
     * Where it connects and what it records into. Holds no type of the client library.
     *
     * @param regions of the cluster
     * @param shards of all namespaces together
     * @param region where the client is
     */
    record Setup(
            List<String> regions,
            int shards,
            String region,
            List<String> endpoints,
            InetSocketAddress proxy,
            History history,
            Tally tally) {}

    /** Subscribes to the channels from their beginning, and starts to publish on the probe channels. */
    void start(List<String> channels);

    /** Stops publishing. */
    void stopPublishing();

    /** The last serial that it has received of a channel. */
    long position(String channel);

    /** The jar that its client classes were loaded from. */
    String library();

    @Override
    void close();

    /** Connects a client of the given build. */
    static ReleasedClient open(ReleasedBuild build, Setup setup) throws IOException {
        List<URL> urls = new ArrayList<>(build.urls());
        urls.add(ReleasedClient.class.getProtectionDomain().getCodeSource().getLocation());
        urls.add(Tally.class.getProtectionDomain().getCodeSource().getLocation());
        try {
            return (ReleasedClient) new Loader(urls)
                    .loadClass(ReleasedApplication.class.getName())
                    .getConstructor(Setup.class)
                    .newInstance(setup);
        } catch (ReflectiveOperationException failed) {
            throw new IOException("the client of " + build.root() + " did not start: " + failed.getCause(), failed);
        }
    }

    /** Sees the release's jars and the test code. Shares only logging and the recording types with its creator. */
    final class Loader extends URLClassLoader {

        private static final Set<String> SHARED =
                Set.of(ReleasedClient.class.getName(), Setup.class.getName(), Tally.class.getName());

        private Loader(List<URL> urls) {
            super("released", urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            // Identity takes payloads, which are a type of the client library.
            boolean recording = name.startsWith(History.class.getPackageName() + ".") && !name.endsWith(".Identity");
            return recording || SHARED.contains(name) || name.startsWith("org.slf4j.")
                    ? ReleasedClient.class.getClassLoader().loadClass(name)
                    : super.loadClass(name, resolve);
        }
    }
}

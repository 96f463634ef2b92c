package dev.skein.benchmarks.age;

import dev.skein.benchmarks.system.RestartableSkein;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.SkeinClient;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Finds out whether every shard accepts a publish. Used by one thread. */
final class Probe implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 3;

    private final SkeinClient client;
    private final List<String> channels = Clusters.channelOfEachShard();

    Probe(RestartableSkein cluster) {
        client = cluster.client(cluster.nodes().get(0));
    }

    SkeinClient client() {
        return client;
    }

    /** Publishes once to each shard. Returns whether all of them acknowledged. */
    boolean isAccepted() throws IOException {
        CompletableFuture<?>[] receipts = channels.stream()
                .map(channel -> client.publish(channel, OutgoingMessage.of("probe")))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(receipts).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return true;
        } catch (ExecutionException | TimeoutException failed) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while publishing");
        }
    }

    @Override
    public void close() {
        client.close();
    }
}

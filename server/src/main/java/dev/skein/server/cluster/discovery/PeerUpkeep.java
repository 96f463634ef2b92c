package dev.skein.server.cluster.discovery;

import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.proto.replication.v1.DiscoverResponse;
import dev.skein.proto.replication.v1.KnownPeers;
import dev.skein.server.runtime.House;
import dev.skein.server.runtime.PeerDirectory;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the list of nodes when it changes, and asks other nodes for a newer list when an unknown node has called. Both
 * block, so they run on the admin threads, each at most once at a time.
 */
final class PeerUpkeep implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(PeerUpkeep.class);
    private static final long STORE_MILLIS = 250;
    private static final long REFRESH_MILLIS = 2_000;
    private static final int ASKED_MAX = 3;

    private final String clusterName;
    private final PeerDirectory directory;
    private final Function<String, ManagedChannel> channels;
    private final ClusterFile memory;
    private final Supplier<DiscoverResponse> known;

    private volatile BooleanSupplier mayStore = () -> false;
    /** What the file holds, without the version: that changes with every control command. */
    private volatile Optional<KnownPeers> stored = Optional.empty();

    private boolean failing;

    PeerUpkeep(
            String clusterName,
            PeerDirectory directory,
            Function<String, ManagedChannel> channels,
            ClusterFile memory,
            Supplier<DiscoverResponse> known) {
        this.clusterName = clusterName;
        this.directory = directory;
        this.channels = channels;
        this.memory = memory;
        this.known = known;
    }

    void start(House house, BooleanSupplier mayStore) {
        this.mayStore = mayStore;
        store();
        every(house, STORE_MILLIS, this::isStoreDue, this::store);
        every(house, REFRESH_MILLIS, directory::takeMetStranger, this::refresh);
    }

    /** Stores a last change. Nothing is written afterwards, when the directory may belong to another process. */
    @Override
    public synchronized void close() {
        store();
        mayStore = () -> false;
    }

    private boolean isStoreDue() {
        return mayStore.getAsBoolean() && !stored.equals(withoutVersion(directory.known()));
    }

    private synchronized void store() {
        DiscoverResponse cluster = known.get();
        if (!isStoreDue() || cluster.getHash().isEmpty()) {
            return;
        }
        try {
            memory.write(cluster);
            stored = withoutVersion(cluster.getKnown());
            failing = false;
        } catch (IOException failure) {
            if (!failing) {
                log.warn("cannot write {}; this is retried: {}", ClusterFile.NAME, failure.toString());
            }
            failing = true;
        }
    }

    private void refresh() {
        List<String> seeds = new ArrayList<>(directory.seeds());
        Collections.shuffle(seeds);
        String hash = known.get().getHash();
        long version = directory.known().getVersion();
        try {
            SeedRound.run(
                            seeds.subList(0, Math.min(ASKED_MAX, seeds.size())),
                            channels,
                            DiscoverRequest.newBuilder()
                                    .setClusterName(clusterName)
                                    .build(),
                            response -> response.getHash().equals(hash)
                                    && response.getKnown().getVersion() > version)
                    .found()
                    .ifPresent(response -> directory.learn(response.getKnown()));
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private static Optional<KnownPeers> withoutVersion(KnownPeers peers) {
        return Optional.of(peers.toBuilder().clearVersion().build());
    }

    private static void every(House house, long millis, BooleanSupplier due, Runnable task) {
        AtomicBoolean running = new AtomicBoolean();
        house.every(millis, () -> {
            if (running.get() || !due.getAsBoolean()) {
                return;
            }
            running.set(true);
            try {
                house.dumps().execute(() -> {
                    try {
                        task.run();
                    } finally {
                        running.set(false);
                    }
                });
            } catch (RejectedExecutionException busy) {
                running.set(false);
            }
        });
    }
}

package dev.skein.server.cluster.discovery;

import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.proto.replication.v1.DiscoverResponse;
import dev.skein.proto.replication.v1.PeerEntry;
import dev.skein.server.config.ClusterConfig;
import dev.skein.server.config.Founding;
import dev.skein.server.config.NodeEntry;
import dev.skein.server.config.SkeinConfig;
import dev.skein.server.runtime.startup.ExitCode;
import dev.skein.server.runtime.startup.StartException;
import io.grpc.ManagedChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the seeds for the cluster's founding, and makes one if this node is the first of the named founders.
 *
 * <p>Only that node decides, and only when every other named founder says that it has no cluster and no seed has one.
 * So a wiped first founder joins the existing cluster. The hash of such a founding is random: if all founders are
 * wiped and found a second cluster, the nodes of the first one refuse it.
 */
final class FoundingSearch {

    private static final Logger log = LoggerFactory.getLogger(FoundingSearch.class);
    private static final long PAUSE_MILLIS = 250;
    private static final long LOG_NANOS = Duration.ofSeconds(5).toNanos();

    private final SkeinConfig file;
    private final ClusterConfig cluster;
    private final NodeEntry self;
    private final Optional<String> storedId;
    private final Function<String, ManagedChannel> channels;
    private final TimeSource time;
    private long loggedNanos;

    /** @param storedId the cluster that the data directory belongs to; no other is accepted */
    FoundingSearch(
            SkeinConfig file, Optional<String> storedId, Function<String, ManagedChannel> channels, TimeSource time) {
        this.file = file;
        this.cluster = file.cluster();
        this.self = file.node().self();
        this.storedId = storedId;
        this.channels = channels;
        this.time = time;
        this.loggedNanos = time.nanoTime();
    }

    /** Whether this node may have to found the cluster. */
    boolean isFirstFounder() {
        return storedId.isEmpty() && cluster.founders().indexOf(self.id().value()) == 0;
    }

    /** Whether it is the cluster that this node belongs to or may join. */
    boolean accepts(DiscoverResponse response) {
        return storedId.map(idOf(response)::equals).orElse(true);
    }

    SeedRound askOnce() throws InterruptedException {
        DiscoverRequest.Builder request = DiscoverRequest.newBuilder().setClusterName(cluster.name());
        if (storedId.isEmpty() && cluster.founders().contains(self.id().value())) {
            request.setFounder(PeerEntry.newBuilder()
                    .setNode(self.id().value())
                    .setRegion(self.region())
                    .setZone(self.zone())
                    .setPeerAddress(self.peer())
                    .setClientAddress(self.client()));
        }
        List<String> seeds = cluster.contacts().stream()
                .filter(seed -> !seed.equals(self.peer()))
                .toList();
        return SeedRound.run(seeds, channels, request.build(), this::accepts);
    }

    /**
     * Asks until there is a cluster.
     *
     * @param waiting where a named founder is, if it waits for the founding
     * @throws StartException if the seeds belong to another cluster
     */
    DiscoverResponse await(Function<String, Optional<NodeEntry>> waiting) throws InterruptedException {
        while (true) {
            // Before the round, so that all seeds are asked once more when the founders are complete.
            List<NodeEntry> founders = cluster.founders().stream()
                    .flatMap(id -> (id.equals(self.id().value()) ? Optional.of(self) : waiting.apply(id)).stream())
                    .toList();
            SeedRound round = askOnce();
            if (round.found().isPresent()) {
                return round.found().get();
            }
            refuseOtherCluster(round);
            if (isFirstFounder() && founders.size() == cluster.founders().size() && !round.isInconclusive()) {
                return found(founders);
            }
            logProgress(round, founders);
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }

    private DiscoverResponse found(List<NodeEntry> founders) {
        byte[] hash = new byte[32];
        new SecureRandom().nextBytes(hash);
        log.info("founding cluster {} with {}", cluster.name(), String.join(", ", cluster.founders()));
        return ClusterDiscovery.describe(
                Founding.of(file, founders, HexFormat.of().formatHex(hash)));
    }

    private void refuseOtherCluster(SeedRound round) {
        if (round.other().isPresent()) {
            throw otherCluster(idOf(round.other().get()) + ", as on the seeds");
        }
        if (round.refusal().isPresent()) {
            throw new StartException(
                    ExitCode.BAD_CONFIGURATION,
                    "the cluster refuses this node: CLUSTER_MISMATCH: "
                            + round.refusal().get());
        }
    }

    StartException otherCluster(String expected) {
        String directory = file.node().dataDirectory() + " of cluster " + storedId.orElse("");
        return new StartException(
                ExitCode.DATA_DIRECTORY_REFUSED, Checks.text("node.dataDirectory", directory, "cluster " + expected));
    }

    private void logProgress(SeedRound round, List<NodeEntry> present) {
        if (time.nanoTime() - loggedNanos < LOG_NANOS) {
            return;
        }
        loggedNanos = time.nanoTime();
        List<String> absent = cluster.founders().stream()
                .filter(id ->
                        present.stream().noneMatch(node -> node.id().value().equals(id)))
                .toList();
        String founders = isFirstFounder() && !absent.isEmpty()
                ? ", or for " + String.join(", ", absent) + " to call this node to found it"
                : "";
        log.info("waiting for a seed of cluster {}{}: {}", cluster.name(), founders, round.summary());
    }

    private String idOf(DiscoverResponse response) {
        return ClusterConfig.id(cluster.name(), response.getHash());
    }
}

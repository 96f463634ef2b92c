package dev.skein.server.cluster.discovery;

import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.core.text.Printable;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.DiscoverRequest;
import dev.skein.proto.replication.v1.DiscoverResponse;
import dev.skein.proto.replication.v1.DiscoveryGrpc;
import dev.skein.proto.replication.v1.PeerEntry;
import dev.skein.server.config.ClusterConfig;
import dev.skein.server.config.NodeEntry;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Tells starting nodes about the cluster, and notes which named founders are waiting for one. Thread-safe. */
final class DiscoveryService extends DiscoveryGrpc.DiscoveryImplBase {

    /** Longer than a round of a waiting founder. */
    private static final long WAITING_NANOS = Duration.ofSeconds(15).toNanos();

    private final ClusterConfig cluster;
    private final Supplier<DiscoverResponse> known;
    private final TimeSource time;
    /** Has only ids from {@code cluster.founders}. */
    private final Map<String, Announcement> waiting = new ConcurrentHashMap<>();

    private record Announcement(NodeEntry founder, long atNanos) {}

    DiscoveryService(ClusterConfig cluster, Supplier<DiscoverResponse> known, TimeSource time) {
        this.cluster = cluster;
        this.known = known;
        this.time = time;
    }

    @Override
    public void discover(DiscoverRequest request, StreamObserver<DiscoverResponse> response) {
        if (!request.getClusterName().equals(cluster.name())) {
            String text = Checks.text(
                    "cluster.name", Printable.excerpt(request.getClusterName()), cluster.name() + ", as on the seed");
            response.onError(Errors.toStatus(Errors.of(Reason.REASON_CLUSTER_MISMATCH, text)));
            return;
        }
        PeerEntry founder = request.getFounder();
        if (cluster.founders().contains(founder.getNode())) {
            NodeEntry entry = new NodeEntry(
                    new NodeId(founder.getNode()),
                    founder.getRegion(),
                    founder.getZone(),
                    founder.getPeerAddress(),
                    founder.getClientAddress());
            waiting.put(founder.getNode(), new Announcement(entry, time.nanoTime()));
        }
        response.onNext(known.get());
        response.onCompleted();
    }

    /** Where a founder is, if it has recently said that it has no cluster. */
    Optional<NodeEntry> waiting(String founder) {
        return Optional.ofNullable(waiting.get(founder))
                .filter(announcement -> time.nanoTime() - announcement.atNanos < WAITING_NANOS)
                .map(Announcement::founder);
    }
}

package dev.skein.server.admin;

import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.GetUsageRequest;
import dev.skein.proto.admin.v1.GetUsageResponse;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.node.v1.NodeUsageGrpc;
import dev.skein.proto.node.v1.ReplicaUsage;
import dev.skein.proto.node.v1.ReportUsageRequest;
import dev.skein.proto.node.v1.ReportUsageResponse;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.server.messaging.MessagingServices;
import dev.skein.server.peer.PeerCall;
import dev.skein.server.peer.PeerCalls;
import dev.skein.server.peer.Reply;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reports what namespaces use on this node, and adds up the reports of all nodes. Thread-safe; never blocks. */
public final class UsageService extends NodeUsageGrpc.NodeUsageImplBase {

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(2);

    private final Replication replication;
    private final MessagingServices messaging;
    private final PeerCalls peers;

    public UsageService(MessagingServices messaging, PeerCalls peers) {
        this.replication = messaging.parts().replication();
        this.messaging = messaging;
        this.peers = peers;
    }

    @Override
    public void reportUsage(ReportUsageRequest request, StreamObserver<ReportUsageResponse> caller) {
        Reply.now(caller, () -> report(request.getNamespace()));
    }

    CompletableFuture<GetUsageResponse> ofCluster(GetUsageRequest request) {
        ControlState state = replication.control();
        FeatureGate.require(state, FeatureLevel.SAFE_DEFAULTS, "usage");
        String name = request.getNamespace();
        List<Namespace> wanted =
                name.isEmpty() ? state.getNamespacesList() : List.of(NamespaceLifecycle.require(state, name));
        Set<NodeId> nodes = new TreeSet<>(PeerCalls.members(state));
        nodes.addAll(messaging.parts().neighbours().gateways().keySet());
        ReportUsageRequest asked =
                ReportUsageRequest.newBuilder().setNamespace(name).build();
        var call = PeerCall.read(NODE_TIMEOUT, node -> node.call(NodeUsageGrpc.getReportUsageMethod(), asked))
                .locally(() -> CompletableFuture.completedFuture(report(name)));
        return peers.atEach(nodes, call)
                .thenApply(reports -> sum(wanted, reports.byNode().values())
                        .addAllUnreachableNodes(reports.unreached())
                        .build());
    }

    private ReportUsageResponse report(String namespace) {
        Predicate<String> wanted = name -> namespace.isEmpty() || name.equals(namespace);
        ReportUsageResponse.Builder report = ReportUsageResponse.newBuilder();
        for (ShardReplica replica : replication.replicas()) {
            ShardId shard = replica.shard();
            replica.usage()
                    .filter(_ -> wanted.test(shard.namespace()))
                    .ifPresent(usage -> report.addReplicasBuilder()
                            .setNamespace(shard.namespace())
                            .setShard(shard.number())
                            .setAppliedIndex(usage.appliedIndex())
                            .setStoredBytes(usage.storedBytes())
                            .setMessages(usage.messages()));
        }
        messaging.sessions().connectionsOfTenants().forEachEntry((tenant, count) -> {
            if (wanted.test(tenant)) {
                report.putConnections(tenant, count);
            }
        });
        return report.build();
    }

    /** Of a shard's replicas, the one that has applied most counts. */
    private static GetUsageResponse.Builder sum(List<Namespace> namespaces, Collection<ReportUsageResponse> reports) {
        Map<ShardId, ReplicaUsage> newest = reports.stream()
                .flatMap(report -> report.getReplicasList().stream())
                .collect(Collectors.toMap(
                        replica -> new ShardId(replica.getNamespace(), replica.getShard()),
                        replica -> replica,
                        BinaryOperator.maxBy(Comparator.comparingLong(ReplicaUsage::getAppliedIndex))));
        GetUsageResponse.Builder response = GetUsageResponse.newBuilder();
        for (Namespace namespace : namespaces.stream()
                .sorted(Comparator.comparing(each -> each.getSpec().getName()))
                .toList()) {
            NamespaceSpec spec = namespace.getSpec();
            List<ReplicaUsage> shards = IntStream.range(0, spec.getShards())
                    .mapToObj(shard -> newest.get(new ShardId(spec.getName(), shard)))
                    .filter(Objects::nonNull)
                    .toList();
            response.addNamespacesBuilder()
                    .setNamespace(spec.getName())
                    .setEpoch(namespace.getEpoch())
                    .setQuota(spec.getQuota())
                    .setStoredBytes(shards.stream()
                            .mapToLong(ReplicaUsage::getStoredBytes)
                            .sum())
                    .setMessages(
                            shards.stream().mapToLong(ReplicaUsage::getMessages).sum())
                    .setShardsNotCounted(spec.getShards() - shards.size())
                    .setConnections(reports.stream()
                            .mapToInt(report -> report.getConnectionsOrDefault(spec.getName(), 0))
                            .sum());
        }
        return response;
    }
}

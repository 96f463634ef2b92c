package dev.skein.compatibility.stored;

import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.proto.admin.v1.AddRegionRequest;
import dev.skein.proto.admin.v1.BalancerGrpc;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.CreateNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.RemoveRegionRequest;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.admin.v1.TopologyGrpc;
import java.time.Duration;

/** Writes the data of feature level 5: added and removed regions, balancer settings, residency and an automatic home. */
final class FixtureTopology {

    private final FixtureCluster cluster;
    private final FixtureNode node;
    private final TopologyGrpc.TopologyBlockingStub topology;
    private final BalancerGrpc.BalancerBlockingStub balancer;

    FixtureTopology(FixtureCluster cluster) {
        this.cluster = cluster;
        this.node = cluster.first();
        this.topology = TopologyGrpc.newBlockingStub(node.channel());
        this.balancer = BalancerGrpc.newBlockingStub(node.channel());
    }

    /** To be called before the control group's snapshot. */
    void writeToSnapshot() {
        addRegion("eu");
        addRegion("sa");
        balancer.configureBalancer(
                ConfigureBalancerRequest.newBuilder().setMovesMax(3).build());
        NamespaceSpec.Builder spec = NamespaceSpec.newBuilder()
                .setName("resident")
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_ZONE)
                .addRegions("us")
                .setAutoHome(true);
        node.admin()
                .createNamespace(
                        CreateNamespaceRequest.newBuilder().setSpec(spec).build());
        eventually(() -> FixtureTraffic.shardOf(node, "resident:news"));
        cluster.awaitLeaders();
    }

    /** To be called after it. */
    void writeToLog() {
        addRegion("ap");
        topology.removeRegion(RemoveRegionRequest.newBuilder().setName("sa").build());
        balancer.configureBalancer(ConfigureBalancerRequest.newBuilder()
                .setDeadAfterMs(Duration.ofHours(1).toMillis())
                .build());
    }

    private void addRegion(String name) {
        topology.addRegion(AddRegionRequest.newBuilder().setName(name).build());
    }
}

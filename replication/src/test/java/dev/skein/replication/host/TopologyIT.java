package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.ConfigureBalancerRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.AddRegion;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveNode;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.ReplicationException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control group outlives its founders and their addresses. */
class TopologyIT {

    private static final List<String> FOUNDERS = List.of("us-a", "eu-a", "ap-a");
    private static final List<String> SUCCESSORS = List.of("us-b", "eu-b", "sa-a");

    @TempDir
    private Path directory;

    @Test
    @Tag("slow")
    void theClusterContinuesWhenAllFoundersAreGone() throws Exception {
        try (TestCluster cluster = elastic()) {
            cluster.add("us/b").add("eu/b").add("sa/a");
            ReplicationException refused = assertThrows(ReplicationException.class, () -> cluster.start("sa-a"));
            assertTrue(refused.getMessage().contains("skein regions add sa"), refused::getMessage);
            cluster.stop("sa-a");
            addRegion(cluster, "sa");
            SUCCESSORS.forEach(cluster::start);

            FOUNDERS.forEach(node -> leave(cluster, node));
            eventually("the successors vote", () -> voters(cluster, "us-b").equals(Set.copyOf(SUCCESSORS)));
            FOUNDERS.forEach(node -> remove(cluster, node));
            FOUNDERS.forEach(cluster::stop);
            eventually(
                    "no metrics of removed nodes",
                    () -> cluster.metrics("us-b").getNames().stream()
                            .noneMatch(name -> name.startsWith("link.") && name.contains("ap-a")));

            long before = record(cluster, "us-b", "eu-b").getStorageIncarnation();
            cluster.stop("eu-b");
            cluster.wipe("eu-b");
            cluster.start("eu-b");
            eventually("a new identity", () -> record(cluster, "eu-b", "eu-b").getStorageIncarnation() > before);

            refused = assertThrows(ReplicationException.class, () -> cluster.start("us-a"));
            assertTrue(refused.getMessage().contains("was removed"), refused::getMessage);
            cluster.stop("us-a");

            for (String founder : FOUNDERS) {
                cluster.wipe(founder);
                cluster.offer(founder);
            }
            cluster.begin("us-a");
            eventually(
                    "a former founder is an ordinary new node",
                    () -> cluster.registered("us-a").getStorageIncarnation() > 1);
        }
    }

    @Test
    @Tag("slow")
    void aDeadVoterIsReplaced() throws Exception {
        try (TestCluster cluster = elastic()) {
            cluster.add("ap/b").start("ap-b");
            cluster.stop("ap-a");

            cluster.propose(ControlCommand.newBuilder()
                    .setConfigureBalancer(ConfigureBalancerRequest.newBuilder().setDeadAfterMs(5_000)));

            eventually("replaced", () -> voters(cluster, "us-a").equals(Set.of("us-a", "eu-a", "ap-b")));
        }
    }

    @Test
    void allNodesChangeTheirAddressesAtOnce() throws Exception {
        try (TestCluster cluster = elastic()) {
            FOUNDERS.forEach(node -> eventually("a snapshot on " + node, () -> cluster.hasControlSnapshot(node, 1)));
            FOUNDERS.forEach(cluster::stop);

            List<String> addresses = FOUNDERS.stream().map(cluster::move).toList();
            cluster.seeds("eu-a");
            FOUNDERS.forEach(cluster::start);

            eventually(
                    "the new addresses are registered",
                    () -> FOUNDERS.stream()
                            .map(node -> cluster.registered(node).getPeerAddress())
                            .toList()
                            .equals(addresses));
            addRegion(cluster, "sa");
            eventually("replicated", () -> cluster.node("ap-a").control().getRegionsCount() == 4);
            assertEquals(1, cluster.registered("ap-a").getStorageIncarnation());
        }
    }

    @Test
    void aRestartedNodeOpensItsReplicasWithoutAControlLeader() throws Exception {
        try (TestCluster cluster = elastic()) {
            ReplicationNode node = cluster.node("us-a");
            long founded = node.control().getVersion();
            eventually("the members are in a snapshot", () -> cluster.hasControlSnapshot("us-a", founded));
            cluster.createNamespace(NamespaceSpec.newBuilder()
                    .setName("chat")
                    .setShards(2)
                    .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_REGION)
                    .build());
            eventually("the replicas run", () -> node.replicas().size() == 2);
            long created = node.control().getVersion();
            eventually("the namespace is in a snapshot", () -> cluster.hasControlSnapshot("us-a", created));
            FOUNDERS.forEach(cluster::stop);

            cluster.start("us-a");

            eventually("they run again", () -> cluster.node("us-a").replicas().size() == 2);
        }
    }

    @Test
    void aWipedSoleFounderWithoutSeedsIsStoppedByTheNodesThatJoined() throws Exception {
        try (TestCluster cluster = new TestCluster(directory, "us/a").startAll()) {
            cluster.add("us/b").start("us-b");
            eventually(
                    "registered",
                    () -> !record(cluster, "us-b", "us-a").getStorageId().isEmpty());
            cluster.stop("us-a");
            cluster.wipe("us-a");
            cluster.forgetSeeds();

            cluster.start("us-a");

            eventually("stopped", () -> cluster.fatal().stream().anyMatch(reason -> reason.contains("still runs on")));
            cluster.stop("us-a");
            cluster.start("us-a");
            assertTrue(cluster.node("us-a").quarantined().isPresent());
        }
    }

    private TestCluster elastic() throws Exception {
        TestCluster cluster = new TestCluster(directory, "us/a", "eu/a", "ap/a").startAll();
        FOUNDERS.forEach(node -> eventually(
                "the newest level on " + node,
                () -> cluster.node(node).control().getFeatureLevel() == FeatureLevel.SUPPORTED));
        return cluster;
    }

    private static void addRegion(TestCluster cluster, String region) {
        cluster.propose(
                ControlCommand.newBuilder().setAddRegion(AddRegion.newBuilder().setRegion(region)));
    }

    private static void leave(TestCluster cluster, String node) {
        cluster.propose(ControlCommand.newBuilder()
                .setSetLeaving(SetLeaving.newBuilder()
                        .setNode(cluster.id(node).value())
                        .setLeaving(true)));
    }

    /** Repeats the command itself, because one whose outcome was unknown is refused afterwards. */
    private static void remove(TestCluster cluster, String node) {
        ControlCommand removal = ControlCommand.newBuilder()
                .setRemoveNode(RemoveNode.newBuilder().setNode(cluster.id(node).value()))
                .build();
        eventually(node + " removed", () -> {
            SUCCESSORS.forEach(each -> cluster.node(each)
                    .proposeControl(removal)
                    .exceptionally(refused -> 0L)
                    .join());
            return SUCCESSORS.stream()
                    .allMatch(each -> record(cluster, each, node).getNode().isEmpty());
        });
    }

    private static Set<String> voters(TestCluster cluster, String witness) {
        return cluster.node(witness).controlReport().voters().stream()
                .map(voter -> cluster.name(voter.value()))
                .collect(Collectors.toSet());
    }

    private static NodeRecord record(TestCluster cluster, String witness, String node) {
        return cluster.node(witness).control().getNodesList().stream()
                .filter(each -> each.getNode().equals(cluster.id(node).value()))
                .findFirst()
                .orElse(NodeRecord.getDefaultInstance());
    }
}

package dev.skein.systemtests.faults.change;

import dev.skein.local.launch.ClusterState;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.launch.Position;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.ReplicaStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.systemtests.faults.environment.Ground;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Adding a storage node, replacing a founder, and moving one to a new address. */
final class NodeChanges {

    private static final double LOAD_SECONDS_MAX = 60;
    private static final double MOVES_FACTOR_MAX = 1.1;

    private final Step step;
    private final Ground ground;
    private Placements seen;
    private int moves;

    NodeChanges(Step step) throws IOException {
        this.step = step;
        this.ground = step.ground();
        this.seen = step.placements();
    }

    /** The node gets a zone of its own, so that no zone constraint keeps it from an equal share. */
    void add() throws IOException, InterruptedException {
        String region = ground.regions().get(0);
        String zone =
                String.valueOf((char) ('a' + ground.cluster().state().plan().zones()));
        Placements before = seen;
        long start = System.nanoTime();
        List<String> added = step.scaling().add(List.of(Position.storage(region, zone)));
        step.disturbance().aimAt(added);
        List<String> nodes = ground.cluster().state().storageNodes(region).stream()
                .map(NodeRecord::id)
                .toList();
        step.await("the new node leads a shard", () -> {
            countMoves();
            return status(added.get(0)).filter(node -> node.getShardsLed() > 0).isPresent() ? "" : "it leads none";
        });
        step.expectSeconds("the new node leads a shard", start, LOAD_SECONDS_MAX);
        step.await("the balancer is done", () -> {
            String unbalanced = step.unbalanced();
            countMoves();
            return unbalanced;
        });
        step.reportSeconds("the balancer is done", start);
        int minimum = before.movesToBalance(nodes);
        step.expect("replicas moved, where " + minimum + " are enough", moves, minimum * MOVES_FACTOR_MAX);
        step.require("difference in replicas between the nodes of " + region, seen.spread(nodes), 1);
    }

    private void countMoves() throws IOException {
        Placements now = step.placements();
        moves += now.copiedSince(seen);
        seen = now;
    }

    /** The removal follows the new node's start at once, without waiting for the balancer. */
    void replaceFounder() throws IOException, InterruptedException {
        ClusterState state = ground.cluster().state();
        NodeRecord founder = state.founders().stream()
                .filter(node -> state.node(node.id()).isPresent())
                .findFirst()
                .orElseThrow();
        long start = System.nanoTime();
        List<String> added = step.scaling().add(List.of(Position.storage(founder.region(), founder.zone())));
        step.disturbance().aimAt(List.of(founder.id(), added.get(0)));
        step.insist(() -> step.scaling().decommission(founder.id(), step.timeout()));
        step.retire(List.of(founder.id()));
        step.reportSeconds(founder.id() + " is replaced by " + added.get(0), start);
        step.await(founder.id() + " has left the control group", () -> votesInControl(founder.id()) ? "it votes" : "");
        step.require(
                "replicas left on " + founder.id(),
                step.placements().on(List.of(founder.id())).size(),
                0);
    }

    void changeAddress() throws IOException, InterruptedException {
        ClusterState state = ground.cluster().state();
        List<String> original = state.founders().stream().map(NodeRecord::peer).toList();
        NodeRecord old = state.nodes().stream()
                .filter(node -> original.contains(node.peer()))
                .findFirst()
                .orElseThrow(() -> new IOException("no founder is left at its first address"));
        long start = System.nanoTime();
        step.scaling().changeAddress(old.id());
        String endpoint = ground.endpoint(old.id());
        step.await(
                old.id() + " is alive at " + endpoint,
                () -> status(old.id())
                                .filter(node -> node.getEndpoint().equals(endpoint)
                                        && node.getState().equals("alive"))
                                .isPresent()
                        ? ""
                        : "the status says otherwise");
        ground.cluster().waitUntilWhole(step.timeout());
        step.reportSeconds(old.id() + " serves at its new address", start);
    }

    private boolean votesInControl(String node) throws IOException {
        return ground.cluster().status(false).getControl().getReplicasList().stream()
                .filter(ReplicaStatus::getVoter)
                .anyMatch(replica -> replica.getNode().equals(node));
    }

    private Optional<NodeStatus> status(String node) throws IOException {
        StatusResponse status = ground.cluster().status(false);
        return status.getNodesList().stream()
                .filter(each -> each.getNode().equals(node))
                .findFirst();
    }
}

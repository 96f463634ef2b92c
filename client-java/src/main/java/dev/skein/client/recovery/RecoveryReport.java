package dev.skein.client.recovery;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a forced recovery did, or would do.
 *
 * @param lostNodes the nodes that are fenced and removed
 * @param survivingNodes all other nodes
 * @param control empty if the control group has kept its quorum
 * @param shards those that have lost their quorum
 * @param shardsLeft shards without a quorum that are not listed, because one call handles at most 1,024
 * @param shardsIntact shards that have a quorum; they lose nothing and keep their epoch
 * @param namespaces those that had replicas on the lost nodes
 */
public record RecoveryReport(
        List<String> lostNodes,
        List<String> survivingNodes,
        Optional<Group> control,
        List<Group> shards,
        int shardsLeft,
        int shardsIntact,
        List<Placement> namespaces) {

    public RecoveryReport {
        lostNodes = List.copyOf(lostNodes);
        survivingNodes = List.copyOf(survivingNodes);
        shards = List.copyOf(shards);
        namespaces = List.copyOf(namespaces);
    }

    /** Whether there is no lost node, and every group has a quorum. */
    public boolean changesNothing() {
        return lostNodes.isEmpty() && control.isEmpty() && shards.isEmpty();
    }

    /** What the lost writes can mean besides lost messages, and what the operator should do about it. */
    public List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (control.isPresent()) {
            notes.add(
                    "lost writes of the control group may include revocations, so revoked keys and tokens may work again; repeat the latest changes to keys, namespaces, consumer groups and hooks");
        }
        if (shards.stream().anyMatch(shard -> !shard.replicas().isEmpty())) {
            notes.add(
                    "lost writes of a shard may include deletions and acknowledgements; repeat the latest deletions, and expect consumer groups to repeat messages");
        }
        if (shards.stream().anyMatch(shard -> shard.replicas().isEmpty())) {
            notes.add(
                    "a shard without a survivor also loses its message ids and the backlog of its consumer groups; a backup restored until a time before the loss has its messages");
        }
        return List.copyOf(notes);
    }

    /**
     * The recovery of one Raft group.
     *
     * @param namespace empty for the control group
     * @param shard the shard's number
     * @param source the node from which the group continues
     * @param replicas the survivors, best first. Empty: there is none, and the shard starts empty
     * @param lastEntry time of the source's last entry, if known; what was acknowledged later is lost
     * @param unconfirmedEntries entries that no survivor knows to be committed; they are kept, in the new epoch only
     * @param epoch the shard's new epoch; 0 in a preview and for the control group
     */
    public record Group(
            String namespace,
            int shard,
            String source,
            List<Replica> replicas,
            Optional<Instant> lastEntry,
            long unconfirmedEntries,
            long epoch) {

        public Group {
            replicas = List.copyOf(replicas);
        }
    }

    /**
     * A surviving replica.
     *
     * @param node where it is
     * @param voter false for a learner
     * @param lastTerm term of its last entry
     * @param lastIndex index of its last entry
     * @param committedIndex the last entry that it knows to be committed
     * @param entriesMissing older entries that it had not fetched yet; lost unless another survivor has them
     */
    public record Replica(
            String node, boolean voter, long lastTerm, long lastIndex, long committedIndex, long entriesMissing) {}

    /**
     * Where a namespace is placed afterwards.
     *
     * @param namespace its name
     * @param homeRegion its home region
     * @param voters the fewest voters that one of its shards has
     * @param belowGoal the remaining nodes cannot meet its survival goal; it grows again once enough nodes have joined
     * @param closed none of the regions that may store it has a survivor, so it is empty and closed to clients
     */
    public record Placement(String namespace, String homeRegion, int voters, boolean belowGoal, boolean closed) {

        /** Open to clients. */
        public Placement(String namespace, String homeRegion, int voters, boolean belowGoal) {
            this(namespace, homeRegion, voters, belowGoal, false);
        }
    }
}

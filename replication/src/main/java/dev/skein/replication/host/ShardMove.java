package dev.skein.replication.host;

import dev.skein.core.NodeId;
import dev.skein.replication.group.ShardDirective;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.rpc.RaftLinks;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Takes a shard that this node leads to its placement: copy, transfer leadership if this replica is to go, switch
 * members. Lives for one placement and one term, and the next leader starts from the configuration that it finds.
 * Owned by the host thread.
 */
final class ShardMove {

    /** If no other voter has taken over by then, the leader removes itself, and Raft asks a follower to stand. */
    private static final long TRANSFER_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final NodeId self;
    private final String group;
    private final RaftLinks links;
    private final MemberStage wanted;
    private final long term;
    private final Map<String, CopyProbe> probes = new HashMap<>();
    private OptionalLong copiedNanos = OptionalLong.empty();
    private boolean switching;

    ShardMove(NodeId self, String group, RaftLinks links, MemberStage wanted, long term) {
        this.self = self;
        this.group = group;
        this.links = links;
        this.wanted = wanted;
        this.term = term;
    }

    boolean isFor(MemberStage members, long leaderTerm) {
        return term == leaderTerm && wanted.equals(members);
    }

    /** Whether the voters are changing. A replica that changes its role receives no entries between two steps. */
    boolean isSwitching() {
        return switching;
    }

    /**
     * What the replica should do now.
     *
     * @param placed what it would be told if the move were over
     * @param choice picks the voter that should lead from candidates in the order of preference
     */
    ShardDirective next(
            ShardDirective placed, ShardLog.Status status, Function<List<String>, Optional<NodeId>> choice, long now) {
        MemberStage present = new MemberStage(status.voters(), status.learners());
        MemberStage stage = present.towards(wanted, this::reaches, member -> isComplete(member, status, now));
        boolean copying = !stage.voters().equals(wanted.voters());
        List<String> candidates = candidates(present, copying);
        Optional<NodeId> leader = choice.apply(candidates);
        // For some seconds after a node has joined, no candidate is fit. Waiting costs less than an election.
        if (!copying && !candidates.isEmpty() && isRetiring() && mayWaitForTransfer(now)) {
            stage = present.copying(wanted, learner -> true);
        }
        switching = !copying && !stage.hasSameMembers(present);
        return new ShardDirective(placed.policy(), stage.voters(), stage.learners(), leader, placed.urgent());
    }

    /**
     * The placed voters that vote already. During the copy, this leader stands in for the voter that replaces it, and
     * the other retiring voters are the last resort.
     */
    private List<String> candidates(MemberStage present, boolean copying) {
        boolean standsIn = copying && isRetiring();
        Stream<NodeId> placed = wanted.voters().stream()
                .filter(voter -> standsIn || present.voters().contains(voter))
                .map(voter -> present.voters().contains(voter) ? Members.node(voter) : self);
        Stream<NodeId> others =
                present.voters().stream().filter(voter -> copying).map(Members::node);
        return Stream.concat(placed, others).map(NodeId::value).distinct().toList();
    }

    private boolean isRetiring() {
        return wanted.voters().stream().map(Members::node).noneMatch(self::equals);
    }

    private boolean mayWaitForTransfer(long now) {
        if (copiedNanos.isEmpty()) {
            copiedNanos = OptionalLong.of(now);
        }
        return now - copiedNanos.getAsLong() < TRANSFER_NANOS_MAX;
    }

    private boolean reaches(NodeId node) {
        return node.equals(self) || (links.isUp(node) && links.hears(node));
    }

    private boolean isComplete(String member, ShardLog.Status status, long now) {
        NodeId node = Members.node(member);
        if (node.equals(self)) {
            return true;
        }
        if (!reaches(node)) {
            probes.remove(member);
            return false;
        }
        CopyProbe probe = probes.computeIfAbsent(member, added -> new CopyProbe(group));
        return links.channel(node)
                .map(channel -> probe.isComplete(channel, status.committedIndex(), now))
                .orElse(false);
    }
}

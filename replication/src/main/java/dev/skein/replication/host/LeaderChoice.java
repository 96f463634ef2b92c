package dev.skein.replication.host;

import dev.skein.core.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Who should lead a group, as its leader sees it: of the voters that can, the one that most others can hear, and of several the first in the
 * order of preference. A leader whom some voter can't hear, while another voter can be heard by all, keeps that voter's clients from publishing and
 * its subscribers from hearing, although everybody is up.
 */
final class LeaderChoice {

    /** What is known of other nodes. */
    interface Sight {

        /** Whether a node can be handed leadership now. */
        boolean canLead(NodeId node);

        /** Whether it can, and has had time to catch up. */
        boolean isFit(NodeId node);

        /** Whether it is fit, is not slow and has passed its probation, so that leadership may move without need. */
        boolean isTrusted(NodeId node);

        /** Whether this node is much slower than most others. */
        boolean isSelfSlow();

        /** Whether one node hears another; either may be this one. */
        boolean hears(NodeId node, NodeId other);

        /** The nodes that this one has not reached for a while, although another one does. */
        List<NodeId> stranded();
    }

    private final NodeId self;
    private final Sight sight;

    LeaderChoice(NodeId self, Sight sight) {
        this.self = self;
        this.sight = sight;
    }

    /**
     * The voter that leadership should go to; empty when it is well where it is.
     *
     * @param voters in the order of preference
     * @param draining nodes that lead nothing if others can
     * @param selfMayStay whether this node may keep leaderships that another node could have
     */
    Optional<NodeId> wanted(List<String> voters, Set<String> draining, boolean selfMayStay) {
        List<NodeId> all = voters.stream()
                .map(NodeId::new)
                .sorted(Comparator.comparing(voter -> voter.equals(self) && sight.isSelfSlow()))
                .toList();
        Optional<NodeId> trusted = best(all, draining, selfMayStay, sight::isTrusted);
        return trusted.or(() -> mustLeave(voters, draining, selfMayStay)
                ? best(all, draining, selfMayStay, sight::isFit)
                : reachingStranded(all, draining));
    }

    /**
     * Learners and nodes without a replica also need the leader, for their clients. A trusted voter reaches every node
     * that this one does, so the move strands nobody, and leadership does not return while the partition lasts.
     */
    private Optional<NodeId> reachingStranded(List<NodeId> voters, Set<String> draining) {
        return sight.stranded().stream()
                .flatMap(node -> voters.stream()
                        .filter(voter -> !voter.equals(self) && !draining.contains(voter.value()))
                        .filter(voter -> sight.isTrusted(voter) && sight.hears(voter, node)))
                .findFirst();
    }

    private Optional<NodeId> best(
            List<NodeId> all, Set<String> draining, boolean selfMayStay, Predicate<NodeId> eligible) {
        long unheardHere = unheard(self, all);
        NodeId best = self;
        long leastUnheard = Long.MAX_VALUE;
        for (NodeId voter : all) {
            if (leastUnheard == 0) {
                break;
            }
            long unheard = voter.equals(self) ? unheardHere : unheard(voter, all);
            boolean can = voter.equals(self)
                    ? selfMayStay
                    : eligible.test(voter) || unheard < unheardHere && sight.canLead(voter);
            if (can && !draining.contains(voter.value()) && unheard < leastUnheard) {
                leastUnheard = unheard;
                best = voter;
            }
        }
        return Optional.of(best).filter(voter -> !voter.equals(self));
    }

    /** Whether there is more than a preference against this node as the leader. Parameters as for {@link #wanted}. */
    boolean isUrgent(List<String> voters, Set<String> draining, boolean selfMayStay) {
        return mustLeave(voters, draining, selfMayStay)
                || unheard(self, voters.stream().map(NodeId::new).toList()) > 0;
    }

    private boolean mustLeave(List<String> voters, Set<String> draining, boolean selfMayStay) {
        return !selfMayStay || draining.contains(self.value()) || !voters.contains(self.value());
    }

    private long unheard(NodeId node, List<NodeId> voters) {
        return voters.stream()
                .filter(other -> !other.equals(node) && !sight.hears(node, other))
                .count();
    }
}

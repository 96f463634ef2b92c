package dev.skein.replication.host;

import dev.skein.core.NodeId;
import dev.skein.replication.jraft.Members;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The members that a shard's leader should configure now, on the way to the shard's placement. A pure function.
 *
 * <p>A working replica keeps its role until its replacement has every retained message, so a move never reduces the
 * number of complete copies. The voters then change in one joint-consensus step: an additional voter in between could
 * give one region or zone half of the votes.
 *
 * @param voters as {@code node:incarnation}
 * @param learners as {@code node:incarnation}
 */
record MemberStage(List<String> voters, List<String> learners) {

    MemberStage {
        voters = List.copyOf(voters);
        learners = List.copyOf(learners);
    }

    boolean hasSameMembers(MemberStage other) {
        return Set.copyOf(voters).equals(Set.copyOf(other.voters))
                && Set.copyOf(learners).equals(Set.copyOf(other.learners));
    }

    /**
     * The stage after this one.
     *
     * @param reachable whether the leader reaches a node
     * @param complete whether a member has caught up and holds every retained message
     */
    MemberStage towards(MemberStage wanted, Predicate<NodeId> reachable, Predicate<String> complete) {
        // An earlier incarnation of a wanted node has lost its storage.
        Predicate<String> works = member -> reachable.test(Members.node(member))
                && wanted.all().stream()
                        .noneMatch(other ->
                                !other.equals(member) && Members.node(other).equals(Members.node(member)));
        boolean replacesWorkingVoter = without(voters, wanted.voters).stream().anyMatch(works);
        if (replacesWorkingVoter && !allComplete(without(wanted.voters, voters), complete)) {
            return withWipedVotersReplaced(wanted).copying(wanted, works);
        }
        List<String> retiring =
                without(learners, wanted.all()).stream().filter(works).toList();
        if (retiring.isEmpty()
                || allComplete(wanted.learners.stream().filter(works).toList(), complete)) {
            return wanted;
        }
        return new MemberStage(wanted.voters, union(wanted.learners, retiring));
    }

    /** The present voters, with every other wanted member as a learner. */
    MemberStage copying(MemberStage wanted, Predicate<String> keepsLearner) {
        List<String> kept = learners.stream().filter(keepsLearner).toList();
        return new MemberStage(voters, without(union(kept, wanted.all()), voters));
    }

    /** A voter that has lost its storage must not wait for the copy of another. */
    private MemberStage withWipedVotersReplaced(MemberStage wanted) {
        List<String> renewed = voters.stream()
                .map(voter -> wanted.voters.stream()
                        .filter(other -> Members.node(other).equals(Members.node(voter)))
                        .findFirst()
                        .orElse(voter))
                .toList();
        return new MemberStage(renewed, learners);
    }

    /** Tests every member, because a test also asks the member for its progress. */
    private static boolean allComplete(List<String> members, Predicate<String> complete) {
        return members.stream().filter(complete).toList().size() == members.size();
    }

    private List<String> all() {
        return union(voters, learners);
    }

    private static List<String> union(List<String> first, List<String> second) {
        Set<String> all = new LinkedHashSet<>(first);
        all.addAll(second);
        return List.copyOf(all);
    }

    private static List<String> without(List<String> members, List<String> excluded) {
        return members.stream().filter(member -> !excluded.contains(member)).toList();
    }
}

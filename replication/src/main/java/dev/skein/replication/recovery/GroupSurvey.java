package dev.skein.replication.recovery;

import com.google.protobuf.ByteString;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.GroupRecovery;
import dev.skein.proto.replication.v1.EntryId;
import dev.skein.proto.replication.v1.ForcedGroup;
import dev.skein.proto.replication.v1.StoredReplica;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The surviving replicas of one group: whether they can still elect a leader, and from which of them the group
 * continues if not. Immutable.
 */
final class GroupSurvey {

    /**
     * Added to the highest surviving term. The lost majority may have gone on to higher terms, and routing believes the
     * leader with the highest.
     */
    static final long TERM_JUMP = 1 << 16;

    private final String group;
    private final List<StoredReplica> all;
    private final List<StoredReplica> ranked;
    private final long committedIndex;

    GroupSurvey(String group, List<StoredReplica> replicas) {
        this.group = group;
        this.all = List.copyOf(replicas);
        EntryId committed = replicas.stream()
                .filter(replica -> !replica.getDeleted())
                .map(replica -> replica.getEnds(0))
                .max(Comparator.comparingLong(EntryId::getIndex))
                .orElse(EntryId.getDefaultInstance());
        this.committedIndex = committed.getIndex();
        // Raft's order alone is not enough: a log with a later last term may lack an entry that was committed since.
        this.ranked = replicas.stream()
                .filter(replica -> !replica.getDeleted())
                .sorted(Comparator.comparing((StoredReplica replica) -> contains(replica, committed))
                        .thenComparingLong(replica -> last(replica).getTerm())
                        .thenComparingLong(replica -> last(replica).getIndex())
                        .thenComparingLong(replica -> -replica.getEntriesMissing())
                        .thenComparing(GroupSurvey::isVoter)
                        .reversed()
                        .thenComparing(StoredReplica::getMember))
                .toList();
    }

    private static EntryId last(StoredReplica replica) {
        return replica.getEnds(replica.getEndsCount() - 1);
    }

    /** @param entry not before the replica's committed entry */
    private static boolean contains(StoredReplica replica, EntryId entry) {
        return replica.getEndsList().stream()
                .filter(end -> end.getIndex() >= entry.getIndex())
                .findFirst()
                .filter(end -> end.getTerm() == entry.getTerm())
                .isPresent();
    }

    private static boolean isVoter(StoredReplica replica) {
        return replica.getVotersList().contains(replica.getMember());
    }

    String group() {
        return group;
    }

    /** The replica that the group would continue from. */
    Optional<StoredReplica> best() {
        return ranked.stream().findFirst();
    }

    /** The last entry that a survivor knows to be committed. */
    long committedIndex() {
        return committedIndex;
    }

    /** The last entry of the best replica. */
    long lastIndex() {
        return best().map(replica -> last(replica).getIndex()).orElse(0L);
    }

    /**
     * The voters of the latest known configuration: one list, or two during a change.
     *
     * @param birthVoters count if no survivor has a configuration
     */
    List<List<String>> voters(List<String> birthVoters) {
        StoredReplica best = best().orElse(StoredReplica.getDefaultInstance());
        if (best.getVotersCount() == 0) {
            return List.of(birthVoters);
        }
        return best.getOldVotersCount() == 0
                ? List.of(best.getVotersList())
                : List.of(best.getVotersList(), best.getOldVotersList());
    }

    /** Whether the surviving members are a majority of the voters. */
    boolean hasQuorum(Set<String> survivors, List<String> birthVoters) {
        Set<String> voting = new HashSet<>(survivors);
        all.stream().filter(StoredReplica::getAbstains).forEach(replica -> voting.remove(replica.getMember()));
        return voters(birthVoters).stream()
                .allMatch(voters -> 2 * voters.stream().filter(voting::contains).count() > voters.size());
    }

    /**
     * How the group continues.
     *
     * @param fallback the member that starts the group empty if no replica has survived
     */
    ForcedGroup force(long keptIndex, ByteString firstEntry, String fallback) {
        String source = best().map(StoredReplica::getMember).orElse(fallback);
        return ForcedGroup.newBuilder()
                .setGroup(group)
                .setTerm(all.stream().mapToLong(StoredReplica::getTerm).max().orElse(0) + TERM_JUMP)
                .setKeptIndex(keptIndex)
                .setSource(source)
                .addAllLearners(
                        ranked.stream().skip(1).map(StoredReplica::getMember).toList())
                .setFirstEntry(firstEntry)
                .build();
    }

    /** Without the configurations, of which every new leader appends one. */
    private long unconfirmedEntries() {
        List<Long> configurations =
                best().map(StoredReplica::getConfigurationsList).orElse(List.of());
        return lastIndex()
                - committedIndex
                - configurations.stream()
                        .filter(index -> index > committedIndex)
                        .count();
    }

    /** The survey as the operator sees it. */
    GroupRecovery.Builder report(String fallback) {
        GroupRecovery.Builder report = GroupRecovery.newBuilder()
                .setSource(Members.node(best().map(StoredReplica::getMember).orElse(fallback))
                        .value())
                .setLastEntryMs(best().map(StoredReplica::getLastEntryMs).orElse(0L))
                .setUnconfirmedEntries(unconfirmedEntries());
        if (GroupNames.isShard(group)) {
            ShardId shard = GroupNames.shardOf(group);
            report.setNamespace(shard.namespace()).setShard(shard.number());
        }
        for (StoredReplica replica : ranked) {
            if (last(replica).getIndex() > 0) {
                report.addReplicasBuilder()
                        .setNode(Members.node(replica.getMember()).value())
                        .setVoter(isVoter(replica))
                        .setLastTerm(last(replica).getTerm())
                        .setLastIndex(last(replica).getIndex())
                        .setCommittedIndex(replica.getEnds(0).getIndex())
                        .setEntriesMissing(replica.getEntriesMissing());
            }
        }
        return report;
    }
}

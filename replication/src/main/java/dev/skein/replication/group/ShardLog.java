package dev.skein.replication.group;

import dev.skein.core.NodeId;
import dev.skein.replication.ReplicaRole;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * One replicated log, as its state machine's owner sees it: what is proposed here comes back, once and in the same order on every
 * replica, through a {@link GroupMachine}. Thread-safe; nothing blocks but {@link #close()}.
 */
public interface ShardLog extends AutoCloseable {

    /** The log's state now. */
    Status status();

    /**
     * Proposes an entry for the given term. Never throws: refusals reach the proposal.
     *
     * @param expectedTerm the term in which the caller believes it leads; the entry is refused in any other
     */
    void propose(ByteBuffer entry, long expectedTerm, Proposal proposal);

    /** Completes when everything committed before the call has been applied here (ReadIndex, confirmed by a quorum); fails when that takes longer. */
    CompletableFuture<Void> confirmRead(long millisMax);

    /** Whether something that was committed a while ago isn't applied here yet, as while a snapshot is copied. */
    boolean isBehind();

    /** Asks to hand leadership over; completes when the hand-over has begun. */
    CompletableFuture<Void> transferLeadership(NodeId to);

    /**
     * Moves one step from the present members towards the given ones. Does nothing when this replica doesn't lead or another change
     * is under way; call again until {@link Status#voters()} and {@link Status#learners()} are as wanted.
     *
     * @param voters members as {@code node:incarnation}
     * @param learners members as {@code node:incarnation}
     * @return whether the change under way waits for an entry, whatever it says: JRaft sees only by the answer to one that a new voter has caught up
     */
    boolean stepTowards(List<String> voters, List<String> learners);

    /** The members, once they are as wanted and committed; empty when this replica doesn't lead. Known by {@link #stepTowards}. */
    Optional<Settled> settled();

    /** Whether the group is idle, and this replica exchanges no heartbeats of its own. Never blocks. */
    default boolean isAsleep() {
        return false;
    }

    /** Whether Raft knows that this replica does not lead. The apply thread may learn it later. Never blocks. */
    default boolean hasSteppedDown() {
        return false;
    }

    /** Takes a snapshot now. */
    CompletableFuture<Void> snapshot();

    /**
     * Tells followers that everything up to this entry is committed: at once if they have subscribers, otherwise within
     * a heartbeat. Does nothing unless this replica leads.
     */
    void pushCommit(long index, long term);

    /** What a member has acknowledged to this replica, while it leads; empty when it doesn't, or hasn't heard from it in its term. */
    Optional<Acknowledged> acknowledged(NodeId member);

    /** How long nobody has been heard whom this replica follows; without meaning while it leads. */
    long silentNanos();

    /** The candidate that this replica has just voted for; empty once that election must be over. */
    default Optional<NodeId> votedFor() {
        return Optional.empty();
    }

    /** Somebody needs the group's leader, so an election must not wait for its turn. */
    default void needLeader() {}

    /**
     * An acknowledgement.
     *
     * @param incarnation of the member's storage
     * @param term the leader's
     * @param index last entry that the member has, in memory at least
     * @param committedIndex last entry that is committed
     */
    record Acknowledged(long incarnation, long term, long index, long committedIndex) {}

    /**
     * Members that a leader has committed.
     *
     * @param members voters and learners as {@code node:incarnation}
     * @param term the leader's
     * @param index an entry of that term; those who are no members had nothing to do with any after it
     */
    record Settled(List<String> members, long term, long index) {

        public Settled {
            members = List.copyOf(members);
        }
    }

    /** Stops taking part for good, with a reason; the machine is told that it failed. */
    void fence(String reason);

    /** Stops the replica; blocks until its threads have left the machine. */
    @Override
    void close();

    /**
     * A log's state.
     *
     * @param role present role
     * @param term present term
     * @param leader leader as known here
     * @param firstIndex first entry that it can send; who lacks one before it gets a snapshot
     * @param lastIndex last entry in the log
     * @param committedIndex last entry known committed here
     * @param appliedIndex last entry applied here, Raft's own entries included
     * @param voters configuration in force, as {@code node:incarnation}
     * @param learners configuration in force, as {@code node:incarnation}
     */
    record Status(
            ReplicaRole role,
            long term,
            Optional<NodeId> leader,
            long firstIndex,
            long lastIndex,
            long committedIndex,
            long appliedIndex,
            List<String> voters,
            List<String> learners) {

        public Status {
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
        }

        /** The status of a replica whose log has not started yet. */
        public static Status starting(Optional<NodeId> leader) {
            return new Status(ReplicaRole.FOLLOWER, 0, leader, 0, 0, 0, 0, List.of(), List.of());
        }

        /** The nodes of members that are written {@code node:incarnation}. */
        public static List<NodeId> nodes(List<String> members) {
            return members.stream()
                    .map(member -> new NodeId(member.substring(0, member.lastIndexOf(':'))))
                    .toList();
        }
    }
}

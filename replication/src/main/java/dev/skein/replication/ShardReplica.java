package dev.skein.replication;

import com.google.protobuf.ByteString;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ActivityQuery;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.consumer.ShardGroups;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * One shard's replica on this node. Thread-safe. Nothing here blocks except the two reads, which may wait for the disk and belong
 * on a reader thread.
 */
public interface ShardReplica {

    /** Serialised size of an {@link ImportBatch}: room for the largest message. Aim for 1 MiB. */
    int IMPORT_BYTES_MAX = 2 << 20;

    /** The shard. */
    ShardId shard();

    /** What this replica is and how far it has come; cheap, a snapshot. */
    ReplicaReport report();

    /** Whether this replica was stopped for good; cheaper than its report. */
    default boolean isFenced() {
        return report().role() == ReplicaRole.FENCED;
    }

    /** Whether there is a state to read and follow: a replica that has just been placed has none until a snapshot or the first entries have come. */
    default boolean hasState() {
        return true;
    }

    /** Whether this replica lacks what was committed a while ago, as while it copies a snapshot: others have newer messages. */
    default boolean isBehind() {
        return false;
    }

    /** Whether every retained message is here: after a snapshot older ones are fetched from others. */
    default boolean isWhole() {
        return true;
    }

    /** How far fetching older messages has come. */
    default CatchUpReport catchUpReport() {
        return CatchUpReport.NONE;
    }

    /** Whether this replica leads the shard and may propose. */
    boolean isLeader();

    /** The leader as this replica knows it, this node included. */
    Optional<NodeId> leader();

    /** The candidate that this replica has just voted for. It holds publishes until its election is decided. */
    default Optional<NodeId> votedFor() {
        return Optional.empty();
    }

    /** Somebody needs the shard's leader, so an election must not wait behind those of unused shards. */
    default void needLeader() {}

    /** Whether nothing has happened for a while, so that its report stays the same. */
    default boolean isResting() {
        return false;
    }

    /**
     * Proposes a publish. The section must have passed the limits of {@link dev.skein.core.Limits}; its channels must be
     * the shard's, written with their namespace. Sections of one caller thread are proposed in the order of the calls.
     *
     * @param whenDone called exactly once, on a completion thread, which it must not block: after apply on this replica, or with a
     *     refusal. NOT_LEADER, OVERLOADED and SHARD_FENCED mean nothing was proposed; OUTCOME_UNKNOWN means it was
     */
    void publish(SectionView section, Consumer<PublishOutcome> whenDone);

    /**
     * Proposes to delete messages. The notice is published in the same entry, or neither takes effect.
     *
     * @param notice a serialised {@code MessageBody} for the same channel, which has passed the limits of a publish
     * @return completes on a thread that must not be blocked, once readers of this replica see the deletion; fails
     *     with a {@link ReplicationException} for the same reasons as {@link #publish}
     */
    default CompletableFuture<RemovalResult> remove(Removal removal, Optional<ByteString> notice) {
        return CompletableFuture.failedFuture(unsupported("deletion"));
    }

    /** What {@link #remove} would do to this replica's state. May wait for the disk. */
    default RemovalResult previewRemoval(Removal removal) {
        throw unsupported("deletion");
    }

    /**
     * Proposes a part of a restore, of at most {@link #IMPORT_BYTES_MAX} bytes. Batches of one caller thread are
     * proposed in the order of the calls, and several may be in flight. All channels must be the shard's.
     *
     * @return the highest {@code through} that the shard has applied; fails like {@link #remove}
     */
    default CompletableFuture<Long> importBatch(ImportBatch batch) {
        return CompletableFuture.failedFuture(unsupported("import"));
    }

    /**
     * Opens an export of this replica's state. Call {@link #confirmRead} first to include all that was acknowledged.
     *
     * @param afterIndex only messages of later entries; 0: all. Channels are always exported in full
     * @param idsSinceMillis only message ids of this log time or later
     * @throws ReplicationException NO_REPLICA while older messages are still being fetched here
     */
    default ShardExport export(long afterIndex, long idsSinceMillis) {
        throw unsupported("export");
    }

    private ReplicationException unsupported(String what) {
        return new ReplicationException(Reason.REASON_NO_REPLICA, "shard " + shard() + ": no " + what + " here");
    }

    /**
     * Confirms this replica's state against the leader (ReadIndex).
     *
     * @return completes when local reads see everything acknowledged before this call; fails with {@link ReplicationException}
     *     when that can't be confirmed in time
     */
    CompletableFuture<Void> confirmRead();

    /** A channel's extent in this replica. Zero serials and the shard's epoch when the channel has no message yet. */
    ChannelExtent extent(String channel);

    /**
     * A page of messages from this replica.
     *
     * @throws ReplicationException NO_REPLICA while older messages are still being fetched here; another replica has them
     */
    ChannelPage read(ChannelQuery query);

    /** A page of messages with their changes applied. Fails like {@link #read}. */
    default ReadFoldedResponse readFolded(ReadFoldedRequest request) {
        throw unsupported("folded history");
    }

    /** The result of {@link #readFolded}, if it needs no read of the store. Never waits, so event loops may call it. */
    default Optional<ReadFoldedResponse> readFoldedFromMemory(ReadFoldedRequest request) {
        return Optional.empty();
    }

    /** A user's unread counts in channels of this shard. May wait for the disk. */
    default List<UnreadCount> countUnread(ReadUnreadRequest request) {
        throw unsupported("unread counts");
    }

    /** Responds to a query about rooms. Fails like {@link #read}, or with the room's refusal of the query's user. */
    default ReadRoomsResponse readRooms(ReadRoomsRequest request) {
        throw unsupported("rooms");
    }

    /** Completes when such a query has news, on a thread that must not be blocked. Complete it to stop waiting. */
    default CompletableFuture<Void> awaitActivity(ActivityQuery query) {
        throw unsupported("rooms");
    }

    /**
     * Follows a channel's tail from now on.
     *
     * @param listener called by one thread at a time, in order, with everything after the returned extent; must not block
     * @return where the following starts
     */
    Following follow(String channel, TailListener listener);

    /** Gives an ephemeral section to its channel's followers here, without the log. It may block for the store. */
    default void relay(SectionView section) {
        throw unsupported("relaying ephemeral messages");
    }

    /** Whether anybody follows a channel here. */
    default boolean isFollowed(String channel) {
        return true;
    }

    /** Reads this replica in log order, by pattern. */
    default ShardScanner scanner() {
        throw unsupported("reading by pattern");
    }

    /** Who is in the shard's channels. */
    default ShardPresence presence() {
        throw new ReplicationException(
                Reason.REASON_PRESENCE_OFF, "shard " + shard() + ": this replica keeps no presence");
    }

    /** The shard's consumer groups. */
    default ShardGroups groups() {
        throw unsupported("consumer groups");
    }

    /** The shard's tables of dead letters. */
    default ShardLetters letters() {
        throw unsupported("dead letters");
    }

    /** Proposes a change to those tables. Completes and fails like {@link #remove}. */
    default CompletableFuture<Void> changeLetters(LetterCommand command) {
        return CompletableFuture.failedFuture(unsupported("dead letters"));
    }

    /** Hands leadership to another voter; completes when asked, not when done. */
    CompletableFuture<Void> transferLeadership(NodeId to);

    /** Takes a snapshot now. */
    CompletableFuture<Void> snapshot();

    /**
     * Channels that have had messages, in the order of their names' bytes.
     *
     * @param prefix full names begin so
     * @param after only those behind this one; empty: from the beginning
     * @param max at most so many
     */
    Map<String, ListedChannel> channels(String prefix, String after, int max);

    /** Everything this replica holds, for checking: every retained message in serial order, channel by channel. */
    void dump(Consumer<DumpedMessage> rows);

    /** Receives a channel's new messages. */
    interface TailListener {

        /** New messages of the channel, serials contiguous with what came before, ephemeral ones in place. Must not block. */
        void appended(TailBatch batch);

        /**
         * Earlier messages were deleted, superseded or trimmed, so copies of them are outdated. Called in log order:
         * after the messages themselves, and before the notice of a deletion. Must not block.
         */
        default void removed(HistoryGap gap) {}

        /** The same, for a listener that also wants to know what it means for folded messages. */
        default void removed(HistoryGap gap, RemovalEffect effect) {
            removed(gap);
        }

        /** The replica closed, was fenced, began an epoch, or loaded a snapshot past what was delivered; follow again. */
        void lost();
    }

    /** A running following. */
    interface Following extends AutoCloseable {

        /** The extent at which it started. */
        ChannelExtent start();

        /** Stops it; no call of the listener begins after this returns, except on the thread that is inside one now. */
        @Override
        void close();
    }

    /** Empty while the replica lacks the shard's state. */
    default Optional<ShardUsage> usage() {
        return Optional.empty();
    }
}

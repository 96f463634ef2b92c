package dev.skein.replication.shard;

import com.google.common.primitives.UnsignedLongs;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.Deletions;
import dev.skein.replication.shard.letter.LetterTables;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import java.util.List;
import java.util.Optional;

/** Applies a {@link Removal}: once for each request id, and together with its notice. Owned by the apply thread. */
final class RemovalApplier {

    /** Publishes the sections of the removal's entry. */
    interface Notice {
        List<PublishOutcome> publish() throws InvalidProtocolBufferException;
    }

    private final PendingWrites writes;
    private final Progress progress;
    private final ChannelTable channels;
    private final Deletions deletions;
    private final LetterTables letters;
    private final RecentRemovals recent;

    RemovalApplier(
            PendingWrites writes, Progress progress, ChannelTable channels, Deletions deletions, LetterTables letters) {
        this.writes = writes;
        this.progress = progress;
        this.channels = channels;
        this.deletions = deletions;
        this.letters = letters;
        this.recent = new RecentRemovals(writes, progress);
    }

    /** The first result of a repeated request, or a refusal. Empty if the removal is to be applied. */
    Optional<CommandOutcome> settled(Removal removal) throws InvalidProtocolBufferException {
        ChannelHead head = channels.head(removal.getChannel());
        return recent.find(removal)
                .map(first -> repeated(removal, first))
                .or(() -> RemovalRules.refusal(removal, writes, progress, head).map(CommandOutcome.Refused::new));
    }

    private CommandOutcome repeated(Removal removal, RemovalResult first) {
        boolean comparable = first.getSelection() != 0 && removal.getSelection() != 0;
        return comparable && first.getSelection() != removal.getSelection()
                ? new CommandOutcome.Refused(Refusals.malformed(
                        "idempotency key", "that of an earlier deletion", "a new one for other messages"))
                : new CommandOutcome.Removed(
                        first.toBuilder().clearSelection().setDuplicate(true).build());
    }

    CommandOutcome apply(Removal removal, Notice notice) throws InvalidProtocolBufferException {
        ChannelHead head = channels.head(removal.getChannel());
        List<Removal> parts = SparedChanges.split(removal, writes, progress, head);
        parts.forEach(letters::removed);
        RemovalResult.Builder result = RemovalRules.resolve(removal, writes, progress, head);
        // Memory may still hold trimmed messages for subscribers that keep up, so a deletion reports those too.
        long trimmed = UnsignedLongs.min(removal.getLastSerial(), head.firstSerial - 1);
        long last = Math.max(trimmed, result.getLastSerial());
        parts.forEach(
                part -> deletions.delete(head, part.getFirstSerial(), UnsignedLongs.min(part.getLastSerial(), last)));
        for (PublishOutcome outcome : notice.publish()) {
            if (outcome instanceof PublishOutcome.Accepted accepted) {
                result.setNoticeSerial(accepted.receipts().get(0).getSerial());
            }
        }
        long selection = progress.hasLevel(FeatureLevel.SAFE_DEFAULTS) ? removal.getSelection() : 0;
        recent.remember(removal, result.clone().setSelection(selection).build());
        progress.digest.add(result.getMessages());
        return new CommandOutcome.Removed(result.build());
    }

    /** Removes the messages of a deleted room. */
    void purge(Removal removal) {
        letters.removed(removal);
        deletions.delete(channels.head(removal.getChannel()), 1, removal.getLastSerial());
    }
}

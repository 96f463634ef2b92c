package dev.skein.replication.recovery;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Rewrites a shard's unconfirmed entries for the new epoch. Deletions and changes that name their own epoch lose that
 * condition, because they must still take effect. It follows the epoch through the log: after a crash, the shard's
 * store may be far behind, or empty. Takes the entries in log order.
 */
final class MovedEntries {

    private long epoch;

    /** @param epoch of the store; 0 if it has none */
    MovedEntries(long epoch) {
        this.epoch = epoch;
    }

    /** Takes an entry that the store lacks, and that stays where it is. */
    void skip(ByteBuffer bytes) {
        follow(parse(bytes));
    }

    /**
     * An earlier recovery's epoch does not begin again, because a node that is lost now may have served it. Only the
     * date of that recovery is kept; the result is empty if it has none.
     */
    Optional<ByteBuffer> move(ByteBuffer bytes) {
        ShardEntry entry = parse(bytes);
        follow(entry);
        if (entry.getNewEpoch() != 0) {
            return entry.hasRecovery()
                    ? Optional.of(entry.toBuilder()
                            .clearNewEpoch()
                            .build()
                            .toByteString()
                            .asReadOnlyByteBuffer())
                    : Optional.empty();
        }
        ShardEntry.Builder moved = entry.toBuilder();
        if (entry.hasRemoval() && entry.getRemoval().getEpoch() == epoch) {
            moved.getRemovalBuilder().clearEpoch();
        }
        // The sections of a restore are stored messages, which no rule checks again.
        if (!entry.hasRestore()) {
            moved.getSectionsBuilderList().forEach(this::clearEpochs);
        }
        return Optional.of(
                moved.build().equals(entry)
                        ? bytes
                        : moved.clearBlockChecksums().build().toByteString().asReadOnlyByteBuffer());
    }

    private void follow(ShardEntry entry) {
        if (entry.getNewEpoch() != 0) {
            epoch = entry.getNewEpoch();
        } else if (epoch == 0) {
            epoch = entry.getPolicy().getEpoch();
        }
    }

    private void clearEpochs(PublishSection.Builder section) {
        for (SectionChannel.Builder channel : section.getChannelsBuilderList()) {
            for (int i = 0; i < channel.getMessagesCount(); i++) {
                channel.setMessages(i, withoutEpoch(channel.getMessages(i)));
            }
        }
    }

    private ByteString withoutEpoch(ByteString message) {
        try {
            MessageBody.Builder body = MessageBody.newBuilder().mergeFrom(message);
            if (epoch == 0 || body.getChange().getEpoch() != epoch) {
                return message;
            }
            body.getChangeBuilder().clearEpoch();
            return body.build().toByteString();
        } catch (InvalidProtocolBufferException noChange) {
            return message;
        }
    }

    private static ShardEntry parse(ByteBuffer bytes) {
        try {
            return ShardEntry.parseFrom(bytes.duplicate());
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}

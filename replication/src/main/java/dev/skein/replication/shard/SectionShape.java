package dev.skein.replication.shard;

import com.google.protobuf.ByteString;
import dev.skein.core.ChannelName;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.error.v1.Error;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelHash;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * What a section must look like for apply to work on it. The leader has checked much more; this only keeps a leader's defect from
 * becoming a broken state, and decides the same on every replica.
 */
final class SectionShape {

    private static final int CHANNEL_BYTES_MAX = 64 + 1 + ChannelName.NAME_BYTES_MAX;

    private SectionShape() {}

    /** The channels of a section, by part. */
    static ChannelKey[] channels(SectionView section) {
        ChannelKey[] channels = new ChannelKey[section.parts()];
        for (int part = 0; part < channels.length; part++) {
            channels[part] = section.channelKey(part);
        }
        return channels;
    }

    static Optional<Error> malformed(SectionView section, ChannelKey[] channels) {
        for (int part = 0; part < section.parts(); part++) {
            if (!validChannel(channels[part])) {
                return Optional.of(Refusals.channel(section.channel(part)));
            }
            if (section.first(part) == section.first(part + 1)) {
                return Optional.of(Refusals.malformed("channels[" + part + "].messages", 0, "at least 1 message"));
            }
        }
        int count = section.messages();
        if (count == 0 || count > Limits.MESSAGES_PER_PUBLISH_MAX) {
            return Optional.of(
                    Refusals.malformed("messages", count, "1 to " + Limits.MESSAGES_PER_PUBLISH_MAX + " messages"));
        }
        boolean special = section.atomic() || section.ephemeral() || section.hasExpectedLastSerial();
        if (special && section.parts() > 1) {
            return Optional.of(Refusals.malformed("channels", section.parts(), "1 channel with this kind of publish"));
        }
        return malformedProducer(section);
    }

    /**
     * A mark of each message, made of its channel and its bytes: its identity towards a retry, and part of the digest. The same
     * bytes published another way, to be stored or not, have another mark.
     */
    static int[] marks(SectionView section, ChannelKey[] channels) {
        int[] marks = new int[section.messages()];
        CRC32C crc = new CRC32C();
        for (int part = 0; part < section.parts(); part++) {
            int channel = channels[part].checksum() * 0x9E3779B1;
            int target = section.ephemeral() ? ~channel : channel;
            for (int i = section.first(part); i < section.first(part + 1); i++) {
                crc.reset();
                section.checksum(i, crc);
                marks[i] = target ^ (int) crc.getValue();
            }
        }
        return marks;
    }

    /** Whether a user's message had this mark below feature level 8, where the node added less to it. */
    static boolean hadMark(SectionView section, int ordinal, int mark) {
        MessageBody.Builder body =
                MessageFields.decode(section.message(ordinal)).toBuilder().clearIdByUser();
        return markOf(section, ordinal, body) == mark || markOf(section, ordinal, body.clearUser()) == mark;
    }

    /** Whether a change has this mark without its epoch, which a forced recovery removes from unconfirmed entries. */
    static boolean hasMarkWithoutEpoch(SectionView section, int ordinal, int mark) {
        MessageBody.Builder body = MessageFields.decode(section.message(ordinal)).toBuilder();
        if (body.getChange().getEpoch() == 0) {
            return false;
        }
        body.getChangeBuilder().clearEpoch();
        return markOf(section, ordinal, body) == mark;
    }

    private static int markOf(SectionView section, int ordinal, MessageBody.Builder body) {
        Section.Builder form = Section.newBuilder().setEphemeral(section.ephemeral());
        form.addChannelsBuilder().addMessages(body);
        return marks(SectionView.of(form), new ChannelKey[] {section.channelKey(section.partOf(ordinal))})[0];
    }

    /** Marks that are made of the channel and the message id alone. */
    static int[] idMarks(SectionView section, ChannelKey[] channels) {
        int[] marks = new int[section.messages()];
        WireReader reader = section.reader();
        for (int i = 0; i < marks.length; i++) {
            ByteRange id = ByteRange.of(MessageFields.messageId(section, i, reader));
            marks[i] = channels[section.partOf(i)].checksum() * 0x9E3779B1
                    ^ ChannelHash.checksum(id.array(), id.from(), id.to());
        }
        return marks;
    }

    static boolean validChannel(ChannelKey channel) {
        return channel.size() > 0
                && channel.size() <= CHANNEL_BYTES_MAX
                && (channel.isPlain() || channel.toString().indexOf('\0') < 0);
    }

    private static Optional<Error> malformedProducer(SectionView section) {
        ByteString producer = section.producer();
        if (producer.isEmpty()) {
            return Optional.empty();
        }
        if (producer.size() != Keys.PRODUCER_BYTES) {
            return Optional.of(Refusals.malformed("producer", producer.size() + " bytes", "16 bytes or none"));
        }
        long first = section.firstSequence();
        if (first < 1 || first > Long.MAX_VALUE - Limits.MESSAGES_PER_PUBLISH_MAX) {
            return Optional.of(Refusals.malformed(
                    "first sequence", Long.toUnsignedString(first), "1 or more, and not at the end"));
        }
        return Optional.empty();
    }
}

package dev.skein.replication.shard.consumer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelPattern;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.StoreReader;
import java.util.BitSet;

/** All rows of one generation of a group. Its row of {@link Keys#CONSUMERS} says which buckets exist. One thread. */
final class GroupRows {

    /** Its counts of rows are out of date: see {@link #header()}. */
    final ConsumerProgress.Builder header;

    final ChannelBuckets<ChannelProgress> channels;
    final ChannelBuckets<ChannelLoss> losses;

    private final boolean isPrefix;
    private final String prefix;

    /** A group without rows. */
    GroupRows(StoreReader store, ConsumerProgress header) {
        this(store, header, new BitSet(), new BitSet());
    }

    private GroupRows(StoreReader store, ConsumerProgress header, BitSet channelBuckets, BitSet lossBuckets) {
        String group = header.getGroup();
        long seed = header.getGeneration();
        String pattern = header.getPattern();
        this.header = header.toBuilder();
        this.channels =
                new ChannelBuckets<>(ChannelBuckets.PROGRESS, store, group, seed, channelBuckets, header.getChannels());
        this.losses =
                new ChannelBuckets<>(ChannelBuckets.LOSSES, store, group, seed, lossBuckets, header.getLostChannels());
        if (hasEscapes(pattern)) {
            ChannelPattern escaped = ChannelPattern.parse(pattern);
            this.isPrefix = escaped.isPrefix();
            this.prefix = escaped.prefix();
        } else {
            this.isPrefix = pattern.endsWith("*");
            this.prefix = isPrefix ? pattern.substring(0, pattern.length() - 1) : pattern;
        }
    }

    /** Only from feature level 7 on. */
    static boolean hasEscapes(String pattern) {
        return pattern.contains("\\*");
    }

    static GroupRows read(StoreReader store, byte[] row) {
        RowReader reader = new RowReader(row);
        try {
            ConsumerProgress header = ConsumerProgress.parseFrom(reader.bytes());
            return new GroupRows(store, header, bits(reader), bits(reader));
        } catch (InvalidProtocolBufferException e) {
            throw new StateBrokenException("row of a consumer group is corrupt", e);
        }
    }

    String name() {
        return header.getGroup();
    }

    /** Apply has its own test, so that its results do not change with the syntax of patterns. */
    boolean matches(String channel) {
        return isPrefix ? channel.startsWith(prefix) : channel.equals(prefix);
    }

    long floor() {
        return header.getFloor().getShardSerial();
    }

    ConsumerProgress header() {
        return header.setChannels(channels.size())
                .setLostChannels(losses.size())
                .build();
    }

    void flush(PendingWrites writes) {
        channels.flush(writes);
        losses.flush(writes);
        RowWriter row = new RowWriter()
                .bytes(header().toByteString())
                .bytes(ByteString.copyFrom(channels.stored().toByteArray()))
                .bytes(ByteString.copyFrom(losses.stored().toByteArray()));
        writes.put(Keys.consumer(name()), row.done());
    }

    /** Ends a batch that has only read. */
    void release() {
        channels.release();
        losses.release();
    }

    void discard(PendingWrites writes) {
        channels.discard(writes);
        losses.discard(writes);
        writes.remove(Keys.consumer(name()));
    }

    private static BitSet bits(RowReader reader) {
        BitSet bits = BitSet.valueOf(reader.bytes().toByteArray());
        if (bits.length() > ChannelBuckets.BUCKETS) {
            throw reader.broken();
        }
        return bits;
    }
}

package dev.skein.replication.shard.consumer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import dev.skein.proto.replication.v1.ChannelLoss;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.replication.shard.row.Digest;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One group's rows of one kind, by channel. They are hashed into a fixed number of buckets, and each bucket is one row
 * of the store. Rows come and go with every batch of acknowledgements, so a key per channel would leave tombstones in
 * proportion to the channels. Buckets also bound the work of discarding a group.
 *
 * <p>Memory holds only the buckets that the present batch has used. One thread.
 */
final class ChannelBuckets<T extends MessageLite> {

    /** Part of the stored format, like the hash. */
    static final int BUCKETS = 1_024;

    /** A table of {@link Keys} and the type of its rows. */
    record Kind<R>(byte table, Parser<R> parser, Function<R, String> channel) {}

    static final Kind<ChannelProgress> PROGRESS =
            new Kind<>(Keys.CONSUMER_CHANNELS, ChannelProgress.parser(), ChannelProgress::getChannel);

    static final Kind<ChannelLoss> LOSSES =
            new Kind<>(Keys.CONSUMER_LOSSES, ChannelLoss.parser(), ChannelLoss::getChannel);

    private final Kind<T> kind;
    private final StoreReader store;
    private final String group;
    private final long seed;

    /** The buckets that have a row in the store. */
    private final BitSet stored;

    private final Map<Integer, Map<String, T>> loaded = new HashMap<>();
    private final BitSet changed = new BitSet();
    private int size;

    ChannelBuckets(Kind<T> kind, StoreReader store, String group, long seed, BitSet stored, int size) {
        this.kind = kind;
        this.store = store;
        this.group = group;
        this.seed = seed;
        this.stored = stored;
        this.size = size;
    }

    int size() {
        return size;
    }

    /** Up to date after {@link #flush}. */
    BitSet stored() {
        return stored;
    }

    @Nullable
    T get(String channel) {
        return size == 0 ? null : bucket(bucketOf(channel)).get(channel);
    }

    void put(T row) {
        String channel = kind.channel().apply(row);
        int bucket = bucketOf(channel);
        if (bucket(bucket).put(channel, row) == null) {
            size++;
        }
        changed.set(bucket);
    }

    void remove(String channel) {
        int bucket = bucketOf(channel);
        if (bucket(bucket).remove(channel) != null) {
            size--;
            changed.set(bucket);
        }
    }

    /** Up to {@code max} of the stored rows, in no particular order. */
    List<T> list(int max) {
        List<T> rows = new ArrayList<>();
        for (int at = stored.nextSetBit(0); at >= 0 && rows.size() < max; at = stored.nextSetBit(at + 1)) {
            read(at).values().stream().limit(max - rows.size()).forEach(rows::add);
        }
        return rows;
    }

    /** Writes the changed buckets, and releases all from memory. */
    void flush(PendingWrites writes) {
        for (int at = changed.nextSetBit(0); at >= 0; at = changed.nextSetBit(at + 1)) {
            Map<String, T> rows = bucket(at);
            if (!rows.isEmpty()) {
                RowWriter row = new RowWriter().number(rows.size());
                rows.values().forEach(each -> row.bytes(each.toByteString()));
                writes.put(key(at), row.done());
            } else if (stored.get(at)) {
                writes.remove(key(at));
            }
            stored.set(at, !rows.isEmpty());
        }
        changed.clear();
        release();
    }

    /** Releases the buckets from memory. None may have changed since the last {@link #flush}. */
    void release() {
        loaded.clear();
    }

    /** Removes all stored buckets. The object is not used afterwards. */
    void discard(PendingWrites writes) {
        stored.stream().forEach(at -> writes.remove(key(at)));
    }

    private Map<String, T> bucket(int at) {
        return loaded.computeIfAbsent(at, this::read);
    }

    private Map<String, T> read(int at) {
        Map<String, T> rows = new TreeMap<>();
        if (!stored.get(at)) {
            return rows;
        }
        byte[] value = store.get(key(at));
        if (value == null) {
            throw new StateBrokenException("bucket " + at + " of consumer group " + group + " is missing");
        }
        RowReader reader = new RowReader(value);
        try {
            for (int left = reader.count(1); left > 0; left--) {
                T row = kind.parser().parseFrom(reader.bytes());
                rows.put(kind.channel().apply(row), row);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new StateBrokenException("bucket " + at + " of consumer group " + group + " is corrupt", e);
        }
        return rows;
    }

    private int bucketOf(String channel) {
        return (int) (Digest.of(seed, channel) & (BUCKETS - 1));
    }

    private byte[] key(int bucket) {
        return Keys.consumerBucket(kind.table(), group, bucket);
    }
}

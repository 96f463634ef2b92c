package dev.skein.replication.shard.channel;

import com.google.common.primitives.ImmutableLongArray;
import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * What the index knows about the single messages of a run, from feature level 7 on. Apply cannot read the log, and
 * needs these to count readable messages.
 *
 * @param sizes of each body; empty if not recorded
 * @param ttls each time to live in milliseconds, 0 for none. The last one also applies to all later messages
 * @param labels one for each message in a namespace with changes, or none. Only postings store them
 */
public record MessageDetails(ImmutableLongArray sizes, ImmutableLongArray ttls, List<Label> labels) {

    static final MessageDetails NONE = new MessageDetails(ImmutableLongArray.of(), ImmutableLongArray.of(), List.of());

    static boolean recordsTtls(Progress progress) {
        return progress.hasLevel(FeatureLevel.COMBINED);
    }

    /** Only a limit by bytes needs sizes. Under retention by key most runs lose messages, and a limit may come later. */
    static boolean recordsSizes(Progress progress) {
        var retention = progress.policy.getRetention();
        return recordsTtls(progress) && (retention.getBytesPerChannel() != 0 || retention.getLatestPerKey());
    }

    boolean isEmpty() {
        return sizes.isEmpty() && ttls.isEmpty() && labels.isEmpty();
    }

    long ttlMillis(int offset) {
        return ttls.isEmpty() ? 0 : ttls.get(Math.min(offset, ttls.length() - 1));
    }

    void write(RowWriter row) {
        if (!isEmpty()) {
            row.number(sizes.length());
            sizes.forEach(row::number);
            row.number(ttls.length());
            ttls.forEach(row::number);
            labels.forEach(label -> label.write(row));
        }
    }

    static MessageDetails read(RowReader row) {
        return new MessageDetails(numbers(row), numbers(row), List.of());
    }

    /** Reads details that end at an offset of the row, with their labels. */
    static MessageDetails read(RowReader row, int end) {
        MessageDetails plain = read(row);
        if (row.position() >= end) {
            return plain;
        }
        List<Label> labels = new ArrayList<>(1);
        while (row.position() < end) {
            labels.add(Label.read(row));
        }
        return new MessageDetails(plain.sizes, plain.ttls, labels);
    }

    private static ImmutableLongArray numbers(RowReader row) {
        int count = row.count(1);
        ImmutableLongArray.Builder numbers = ImmutableLongArray.builder(count);
        for (int i = 0; i < count; i++) {
            numbers.add(row.number());
        }
        return numbers.build();
    }

    /** Collects the details of one run, in serial order. */
    static final class Builder {

        private final ImmutableLongArray.Builder sizes = ImmutableLongArray.builder(1);
        private final ImmutableLongArray.Builder ttls = ImmutableLongArray.builder(1);
        private final List<Label> labels = new ArrayList<>();
        private int ttlCount;

        void addLabel(Label label) {
            labels.add(label);
        }

        void addSize(int bytes) {
            sizes.add(bytes);
        }

        void setTtl(long offset, long ttlMillis) {
            for (; ttlCount <= offset; ttlCount++) {
                ttls.add(ttlCount == offset ? ttlMillis : 0);
            }
        }

        MessageDetails build(int messages) {
            if (0 < ttlCount && ttlCount < messages) {
                setTtl(ttlCount, 0);
            }
            ImmutableLongArray all = ttls.build();
            int length = all.length();
            while (length > 1 && all.get(length - 1) == all.get(length - 2)) {
                length--;
            }
            return new MessageDetails(
                    messages > 1 ? sizes.build() : ImmutableLongArray.of(), all.subArray(0, length), labels);
        }
    }
}

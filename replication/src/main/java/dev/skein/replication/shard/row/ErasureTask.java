package dev.skein.replication.shard.row;

import java.util.ArrayList;
import java.util.List;

/** A row of {@link Keys#ERASURES}: where the log holds bytes that the entry in the row's key made unreadable. */
public sealed interface ErasureTask {

    /** Also the second number in the row's key. */
    int kind();

    /** The row's value. */
    byte[] row();

    /** The key of this task for the entry that caused it. */
    default byte[] key(long cause) {
        return Keys.numbered(Keys.ERASURES, cause, kind());
    }

    /** Reads a row's value. */
    static ErasureTask read(byte[] row) {
        RowReader reader = new RowReader(row);
        return switch (reader.count()) {
            case Entries.KIND -> Entries.read(reader);
            case Serials.KIND -> new Serials(reader.text(), reader.number(), reader.number());
            case Scan.KIND -> new Scan(reader.number(), reader.number());
            case Barrier.KIND -> new Barrier(reader.number());
            default -> throw reader.broken();
        };
    }

    /** Entries by their Raft indexes, ascending. */
    record Entries(List<Long> indexes) implements ErasureTask {
        private static final int KIND = 1;

        private static Entries read(RowReader reader) {
            List<Long> indexes = new ArrayList<>();
            for (long index = 0; reader.hasMore(); ) {
                index += reader.number();
                indexes.add(index);
            }
            return new Entries(indexes);
        }

        @Override
        public int kind() {
            return KIND;
        }

        @Override
        public byte[] row() {
            RowWriter row = new RowWriter().number(KIND);
            long before = 0;
            for (long index : indexes) {
                row.number(index - before);
                before = index;
            }
            return row.done();
        }
    }

    /** The entries that hold a range of a channel, which is too long to look up during apply. */
    record Serials(String channel, long first, long last) implements ErasureTask {
        private static final int KIND = 2;

        @Override
        public int kind() {
            return KIND;
        }

        @Override
        public byte[] row() {
            return new RowWriter()
                    .number(KIND)
                    .text(channel)
                    .number(first)
                    .number(last)
                    .done();
        }
    }

    /**
     * Any entry from an index on, because this replica did not apply the entries after {@code known} with erasure in
     * force: it loaded a snapshot, or was upgraded.
     */
    record Scan(long from, long known) implements ErasureTask {
        private static final int KIND = 3;

        @Override
        public int kind() {
            return KIND;
        }

        @Override
        public byte[] row() {
            return new RowWriter().number(KIND).number(from).number(known).done();
        }
    }

    /** Stands for {@link Serials} that were trimmed first: done when the tasks up to an index are, which name them. */
    record Barrier(long through) implements ErasureTask {
        private static final int KIND = 4;

        @Override
        public int kind() {
            return KIND;
        }

        @Override
        public byte[] row() {
            return new RowWriter().number(KIND).number(through).done();
        }
    }
}

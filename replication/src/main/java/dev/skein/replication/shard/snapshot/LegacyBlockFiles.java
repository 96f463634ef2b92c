package dev.skein.replication.shard.snapshot;

import dev.skein.replication.Mutation;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunBlock;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rows of {@link Keys#RUNS} in index files. Below feature level 7 an entry's row only names its runs, so their
 * blocks must be copied too.
 */
final class LegacyBlockFiles {
    private LegacyBlockFiles() {}

    /** The first serials of a channel's first and last run in a file. */
    private static final class Span {
        final long first;
        long last;

        Span(long first) {
            this.first = first;
        }

        boolean closes(List<Run> block) {
            long closing = block.getLast().firstSerial();
            return first <= closing && closing <= last;
        }
    }

    /** The blocks of one file. Used by one thread. */
    static final class Export {
        private final StoreReader view;
        private final Map<String, Span> channels = new HashMap<>();

        Export(StoreReader view) {
            this.view = view;
        }

        /** The file has this row of an entry without postings. */
        void add(byte[] row) {
            for (EntryRuns.Name run : EntryRuns.read(row).runs()) {
                channels.computeIfAbsent(run.channel(), _ -> new Span(run.firstSerial())).last = run.firstSerial();
            }
        }

        void write(IndexFileFormat.Writer out) throws IOException {
            for (Map.Entry<String, Span> channel : channels.entrySet()) {
                writeBlocks(out, channel.getKey(), channel.getValue());
            }
        }

        /** The blocks that these runs closed. A block that is still open is in the head. */
        private void writeBlocks(IndexFileFormat.Writer out, String channel, Span span) throws IOException {
            byte[] head = Keys.head(channel);
            try (Cursor blocks = view.descending(Keys.run(head, 0), Keys.run(head, span.last + 1))) {
                if (Mutation.SNAPSHOT_LACKS_A_RUN.isOn()) {
                    blocks.next();
                }
                for (long next = Long.MAX_VALUE; next > span.first && blocks.next(); ) {
                    byte[] key = blocks.key();
                    byte[] value = blocks.value();
                    long start = Keys.lastNumber(key);
                    boolean inner = next != Long.MAX_VALUE && start >= span.first;
                    if (inner || span.closes(RunBlock.runs(start, value))) {
                        out.row(key, value);
                    }
                    next = start;
                }
            }
        }
    }

    /** Decides on blocks by the heads that a snapshot has brought. Used once, by the apply thread. */
    static final class Import {
        private final StoreReader store;

        /** Of the last block. A channel's blocks are adjacent, in the store and in a file. */
        private @Nullable ChannelHead head;

        Import(StoreReader store) {
            this.store = store;
        }

        /** One seek a channel: its trimmed blocks come first. */
        void removeTrimmed(SnapshotLoad load) {
            for (byte[] from = Keys.start(Keys.RUNS); ; ) {
                try (Cursor blocks = store.ascending(from, Keys.end(Keys.RUNS))) {
                    boolean more = blocks.next();
                    for (; more && !isRetained(blocks.key()); more = blocks.next()) {
                        load.remove(blocks.key());
                    }
                    if (!more) {
                        return;
                    }
                    from = Keys.runsEnd(Keys.runChannel(blocks.key()));
                }
            }
        }

        boolean isRetained(byte[] key) {
            String channel = Keys.runChannel(key);
            if (head == null || !head.channel().equals(channel)) {
                head = ChannelHead.readWithoutRuns(channel, store.get(Keys.head(channel)));
            }
            return head.blocks().retainsBlock(Keys.lastNumber(key));
        }
    }
}

package dev.skein.replication.shard.snapshot;

import dev.skein.replication.Mutation;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunBlock;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.read.ChannelReader;
import dev.skein.replication.shard.read.GapFinder;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes the rows of a range of entries from one view of the store into index files. Used by one thread.
 *
 * @param gaps gets each of those rows
 */
record IndexExport(IndexFiles files, StoreReader view, long asOf, GapFinder gaps) {

    /** Bytes of {@link Keys#ENTRIES} rows that end a file. Bounds the heap that its channels take. */
    private static final long ENTRIES_BYTES_MAX = 4 << 20;

    /** The first serials of a channel's first and last run in a file. */
    private static final class Span {
        final long first;
        long last;

        Span(long first) {
            this.first = first;
        }

        boolean closes(List<Run> block) {
            long closing = block.get(block.size() - 1).firstSerial();
            return first <= closing && closing <= last;
        }
    }

    /** Writes the entries with {@code from < index <= to}, durably. */
    void write(long from, long to) throws IOException {
        for (long done = from; done < to; ) {
            Path unfinished = files.unfinished();
            IndexFile file;
            try (IndexFileFormat.Writer out = new IndexFileFormat.Writer(unfinished, files.shard())) {
                Map<String, Span> channels = new HashMap<>();
                file = new IndexFile(done, writeEntries(out, done, to, channels), asOf);
                for (Map.Entry<String, Span> channel : channels.entrySet()) {
                    writeBlocks(out, channel.getKey(), channel.getValue());
                }
                out.finish(file);
            }
            files.install(file, unfinished);
            done = file.to();
        }
    }

    /** Returns the last index that the file covers. */
    private long writeEntries(IndexFileFormat.Writer out, long from, long to, Map<String, Span> channels)
            throws IOException {
        try (Cursor rows = ChannelReader.retained(view, from + 1)) {
            while (rows.next()) {
                byte[] key = rows.key();
                if (Keys.number(key) > to) {
                    break;
                }
                byte[] value = rows.value();
                gaps.add(Keys.number(key), value);
                boolean posted = PostingRow.hasPostings(value);
                if (!(posted && Mutation.SNAPSHOT_LACKS_A_RUN.isOn() && Keys.number(key) % 16 == 0)) {
                    out.row(key, value);
                }
                if (!posted) {
                    addSpans(value, channels);
                }
                if (out.bytes() >= ENTRIES_BYTES_MAX) {
                    return Keys.number(key);
                }
            }
        }
        return to;
    }

    /** Below feature level 7 a row only names its runs, so their blocks must be copied too. */
    private static void addSpans(byte[] row, Map<String, Span> channels) {
        for (EntryRuns.Name run : EntryRuns.read(row).runs()) {
            channels.computeIfAbsent(run.channel(), unused -> new Span(run.firstSerial())).last = run.firstSerial();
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

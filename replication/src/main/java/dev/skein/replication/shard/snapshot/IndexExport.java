package dev.skein.replication.shard.snapshot;

import dev.skein.replication.Mutation;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.read.ChannelReader;
import dev.skein.replication.shard.read.GapFinder;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes the rows of a range of entries from one view of the store into index files. Used by one thread.
 *
 * @param gaps gets each of those rows
 */
record IndexExport(IndexFiles files, StoreReader view, long asOf, GapFinder gaps) {

    /** Bytes of {@link Keys#ENTRIES} rows that end a file. Bounds the heap that its channels take. */
    private static final long ENTRIES_BYTES_MAX = 4 << 20;

    /** Writes the entries with {@code from < index <= to}, durably. */
    void write(long from, long to) throws IOException {
        for (long done = from; done < to; ) {
            Path unfinished = files.unfinished();
            IndexFile file;
            try (IndexFileFormat.Writer out = new IndexFileFormat.Writer(unfinished, files.shard())) {
                LegacyBlockFiles.Export blocks = new LegacyBlockFiles.Export(view);
                file = new IndexFile(done, writeEntries(out, done, to, blocks), asOf);
                blocks.write(out);
                out.finish(file);
            }
            files.install(file, unfinished);
            done = file.to();
        }
    }

    /** Returns the last index that the file covers. */
    private long writeEntries(IndexFileFormat.Writer out, long from, long to, LegacyBlockFiles.Export blocks)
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
                    blocks.add(value);
                }
                if (out.bytes() >= ENTRIES_BYTES_MAX) {
                    return Keys.number(key);
                }
            }
        }
        return to;
    }
}

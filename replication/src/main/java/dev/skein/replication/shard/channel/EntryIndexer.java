package dev.skein.replication.shard.channel;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowWriter;
import org.jspecify.annotations.Nullable;

/** Indexes the runs of one entry: as postings, or below feature level 7 in their channels' blocks. Used once, by apply. */
final class EntryIndexer {

    private final PendingWrites writes;
    private final long index;
    private final SliceLocator locator;
    private final PostingRow.@Nullable Writer postings;

    /** Each posting's body in turn, or else the whole row. */
    private final RowWriter buffer;

    /** @param timeMillis of the newest run */
    EntryIndexer(PendingWrites writes, Progress progress, long timeMillis, int runs, SliceLocator locator) {
        this.writes = writes;
        this.index = progress.index;
        this.locator = locator;
        postings = progress.hasLevel(FeatureLevel.COMBINED) ? new PostingRow.Writer(index, timeMillis, runs) : null;
        buffer = postings == null ? EntryRuns.begin(timeMillis, runs) : new RowWriter();
    }

    void add(ChannelHead head, Run run) {
        if (postings != null) {
            head.posted(
                    run,
                    postings.add(
                            head.name(), PostingBody.encode(run, locator, buffer), head.lastIndex, head.lastOffset));
            return;
        }
        EntryRuns.add(buffer, head, run.firstSerial());
        head.blocks().add(writes, head, run);
    }

    void finish() {
        writes.append(Keys.numbered(Keys.ENTRIES, index), postings != null ? postings.done() : buffer.done());
    }
}

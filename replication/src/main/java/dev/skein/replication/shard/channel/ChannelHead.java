package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.index.PostingSearch;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RecentRow;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.HeadBatch;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelKey;
import java.util.Deque;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * A channel's counters, and the newest part of its index: a row that changes with each entry that has messages for the channel. Owned by the apply thread; readers make their
 * own from the row.
 */
public final class ChannelHead extends RecentRow<ChannelKey> {

    private static final long NO_POSTINGS = Long.MAX_VALUE;

    /** See {@link Keys#head}. Nothing else holds the channel's name: it would be two more objects for each of them. */
    private final byte[] key;

    /** 0 before the first message; never goes back. */
    public long lastSerial;
    /** First retained serial, {@code lastSerial + 1} when nothing is retained. */
    public long firstSerial = 1;
    /** Bytes of the retained bodies. */
    long bytes;
    /** Log time of the newest message that retention took; 0 when it took none. */
    public long trimmedTime;

    /** Null while no retained run is in a block. A channel with only postings never needs one. */
    private @Nullable LegacyBlocks blocks;

    /** Which one of the present entry's runs is the channel's, from 1; 0 when none is.  */
    int runOfEntry;

    /** The oldest runs; null when they would have to be looked up. Not part of the row. */
    @Nullable
    Deque<Run> oldest;

    HeadMarks marks = HeadMarks.NONE;

    /** All its gaps by last serial, while {@link GapCache} keeps them. Not part of the row. */
    @Nullable
    NavigableMap<Long, HistoryGap> gaps;

    boolean gapsTried;

    /** Whether {@link TrimmedChannels} has it. Not part of the row. */
    boolean listedAsTrimmed;

    /** Whether a reader made this head for a channel without a row. */
    boolean atFloor;

    /** Serials from this one on have postings, and earlier ones blocks. 0 once no block is left. */
    long postedFrom = NO_POSTINGS;

    // See PostingSearch.Channel.
    long lastIndex;
    int lastOffset;
    long trimmedIndex;

    /** See {@link HeadBatch}. Not part of the row. */
    long address = HeadBatch.NO_ADDRESS;

    ChannelHead(byte[] key) {
        this.key = key;
    }

    public static ChannelHead read(String channel, byte @Nullable [] row) {
        return read(Keys.head(channel), row, true);
    }

    /** Only the counters and marks, which is much cheaper. The result must not be used to find runs. */
    public static ChannelHead readWithoutRuns(String channel, byte @Nullable [] row) {
        return read(Keys.head(channel), row, false);
    }

    static ChannelHead read(byte[] key, byte @Nullable [] row, boolean withRuns) {
        ChannelHead head = new ChannelHead(key);
        if (row != null) {
            head.load(new RowReader(row), withRuns);
        }
        return head;
    }

    /** Fills a new head from its row, and keeps no reference to it. */
    void load(RowReader row, boolean withRuns) {
        lastSerial = row.number();
        firstSerial = row.number();
        if (firstSerial == 0) {
            postedFrom = row.number();
            lastIndex = row.number();
            lastOffset = row.count();
            trimmedIndex = row.number();
            firstSerial = row.number();
        }
        bytes = row.number();
        trimmedTime = row.number();
        if (postedFrom != 0) {
            blocks = LegacyBlocks.read(row, withRuns);
        }
        marks = HeadMarks.read(row);
    }

    /** The head as readers see it: a channel without a row lies at the shard's floor. */
    public static ChannelHead of(StoreReader view, Progress progress, String channel) {
        ChannelHead head = read(channel, view.get(Keys.head(channel)));
        head.atFloor = !head.exists();
        head.startAtFloor(progress);
        return head;
    }

    /** A channel without a row may have been forgotten, so it counts as having lost all serials up to the floor. */
    void startAtFloor(Progress progress) {
        if (!exists() && progress.serialFloor != 0) {
            startAfter(progress.serialFloor);
            trimmedTime = progress.floorTime;
        }
    }

    /** Moves a channel that retains nothing on to a serial. */
    void startAfter(long serial) {
        lastSerial = serial;
        firstSerial = serial + 1;
        dropBlocks();
    }

    /** The index of the runs from below feature level 7. */
    public LegacyBlocks blocks() {
        if (blocks == null) {
            blocks = LegacyBlocks.emptyAt(firstSerial);
        }
        return blocks;
    }

    /** No retained run is in a block any more. */
    void dropBlocks() {
        blocks = null;
    }

    /** Full name. */
    public String channel() {
        return Keys.headChannel(key);
    }

    @Override
    public boolean isOf(ChannelKey channel) {
        return Keys.isHeadOf(key, channel);
    }

    public byte[] key() {
        return key;
    }

    /** The row. A 0 in place of the first serial announces the fields of postings. */
    public byte[] value() {
        return write(new RowWriter()).done();
    }

    /** Adds the row to a batch, through a buffer that the caller reuses. */
    void addTo(HeadBatch batch, RowWriter buffer) {
        buffer.clear(Integer.MAX_VALUE);
        write(buffer);
        batch.add(key, address, buffer.bytes(), buffer.size());
    }

    private RowWriter write(RowWriter row) {
        row.number(lastSerial);
        if (postedFrom != NO_POSTINGS) {
            row.number(0)
                    .number(postedFrom)
                    .number(lastIndex)
                    .number(lastOffset)
                    .number(trimmedIndex);
        }
        row.number(firstSerial).number(bytes).number(trimmedTime);
        if (postedFrom != 0) {
            blocks().write(row);
        }
        return marks.write(row);
    }

    /** The channel's newest run is a posting at this offset of its entry's row. */
    void posted(Run run, int offset) {
        if (run.firstSerial() == firstSerial) {
            postedFrom = 0;
            dropBlocks();
            trimmedIndex = run.index();
        }
        postedFrom = Math.min(postedFrom, run.firstSerial());
        lastIndex = run.index();
        lastOffset = offset;
    }

    /** The postings between two holes, where null stands for an end of the channel. */
    PostingSearch.Channel postings(@Nullable Hole below, @Nullable Hole above) {
        long first = below == null ? Math.max(firstSerial, postedFrom) : below.lastSerial() + 1;
        long fromIndex = below == null ? trimmedIndex : below.lastIndex();
        return above == null
                ? new PostingSearch.Channel(name(), first, fromIndex, lastIndex, lastOffset)
                : new PostingSearch.Channel(name(), first, fromIndex, above.previousIndex(), above.previousOffset());
    }

    ByteRange name() {
        return new ByteRange(key, Keys.HEAD_NAME_AT, key.length - 1);
    }

    /** Whether the head has a row. One that has none may be of a channel that was forgotten: all its runs are dead. */
    public boolean exists() {
        return lastSerial != 0;
    }

    /** Whether the message with a serial is retained, and with it its run. */
    public boolean retains(long serial) {
        return firstSerial <= serial && serial <= lastSerial;
    }

    public boolean isEmpty() {
        return firstSerial > lastSerial;
    }

    /** The first serial that is neither trimmed nor in a gap; {@code lastSerial + 1} when there is none. */
    public long firstReadable() {
        return Math.max(firstSerial, marks.clearedThrough() + 1);
    }

    /** Whether a stored gap may begin at or below a serial. */
    public boolean mayHaveGapsThrough(long serial) {
        return marks.firstGap() != 0 && marks.firstGap() <= serial;
    }

    /** No message that has left the index is newer than this; 0 if none has left. Compacted changes do not count. */
    public long unindexedMillis() {
        return Math.max(firstSerial > 1 ? Math.max(1, trimmedTime) : 0, hasLabels() ? 0 : marks.holeMillis());
    }

    boolean mayHaveHoles() {
        return marks.holeMillis() != 0 && marks.firstGap() != 0;
    }

    /** Messages from this serial on have {@link Label}s; {@code lastSerial + 1} if none has. */
    public long firstLabelled() {
        return hasLabels() ? marks.firstLabelled() : lastSerial + 1;
    }

    public boolean hasLabels() {
        return marks.firstLabelled() != 0;
    }

    /** Of the bodies of the retained runs. */
    public long bytes() {
        return bytes;
    }
}

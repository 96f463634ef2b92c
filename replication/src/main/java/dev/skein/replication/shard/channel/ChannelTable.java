package dev.skein.replication.shard.channel;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RecentRows;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.HeadBatch;
import dev.skein.wire.ChannelKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The channels' heads and the index of their messages. Serials are given out here: contiguous per channel and per shard. Owned by
 * the apply thread.
 */
public final class ChannelTable {

    private static final int HEAD_BYTES = 500;

    /** A table's heads in memory, at least. */
    private static final int RECENT_MIN = 1_024;

    /** Decoded heads of all tables together: a sixteenth of the heap. */
    private static final long ALL_MAX = Runtime.getRuntime().maxMemory() / 16 / HEAD_BYTES;

    /** Of a channel's oldest postings, so many are kept decoded for its limits. */
    private static final int OLDEST_RUNS_MAX = 16;

    /** The process's tables, as long as anybody uses them. */
    private static final Set<ChannelTable> TABLES =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private final PendingWrites writes;
    private final Progress progress;
    final GapTable gaps;
    private final RecentRows<ChannelKey, ChannelHead> heads = new RecentRows<>(this::recentMax, this::stored);

    /** The entry's runs, one for each channel. */
    private final List<RunBuilder> ofEntry = new ArrayList<>();

    /** By how much the heads in memory differ from those in the store. */
    private long unsettledBytes;

    public ChannelTable(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
        this.gaps = new GapTable(writes, progress, new GapCache());
        TABLES.add(this);
    }

    private int recentMax() {
        return isCheapToDecode() ? RECENT_MIN : (int) Math.max(RECENT_MIN, ALL_MAX / TABLES.size());
    }

    /** Decoding a head costs less than keeping it, unless it has a growing block, or limits need its oldest runs. */
    private boolean isCheapToDecode() {
        return progress.hasLevel(FeatureLevel.COMBINED)
                && !ChannelLimits.of(progress.policy).trims()
                && !progress.policy.getRetention().getLatestPerKey();
    }

    /** The channel's head; an empty one when it has had no message. */
    public ChannelHead head(String channel) {
        return heads.get(ChannelKey.of(channel));
    }

    ChannelHead head(EntryRuns.Name run) {
        return heads.get(ChannelKey.of(run.name()));
    }

    /** The channel's head, which is about to be changed. */
    ChannelHead changing(String channel) {
        ChannelHead head = head(channel);
        heads.changed(head);
        return head;
    }

    void changed(ChannelHead head) {
        heads.changed(head);
    }

    /** The serial that the channel's next message follows. */
    public long lastSerial(String channel) {
        ChannelHead head = head(channel);
        return head.exists() ? head.lastSerial : progress.serialFloor;
    }

    /** Removes the head of a channel that retains nothing. The floor keeps its serials from being used again. */
    void forget(ChannelHead head) {
        progress.serialFloor = Math.max(progress.serialFloor, head.lastSerial);
        progress.floorTime = Math.max(progress.floorTime, head.trimmedTime);
        heads.remove(ChannelKey.of(head.channel()));
        writes.remove(head.key());
        Lineage.forget(writes, progress, head);
        progress.digest.add(Arrays.hashCode(head.key()));
        progress.digest.add(progress.serialFloor);
    }

    private ChannelHead stored(ChannelKey channel) {
        byte[] key = Keys.head(channel);
        return ChannelHead.read(key, writes.get(key), true);
    }

    /** The heads of a section's channels, by part. */
    public ChannelHead[] heads(ChannelKey[] channels) {
        ChannelHead[] found = new ChannelHead[channels.length];
        List<ChannelHead> missing = new ArrayList<>(channels.length);
        List<byte[]> keys = new ArrayList<>(channels.length);
        Function<ChannelKey, ChannelHead> loadLater = channel -> {
            ChannelHead head = new ChannelHead(Keys.head(channel));
            missing.add(head);
            keys.add(head.key());
            return head;
        };
        heads.reserve(channels.length);
        for (int i = 0; i < channels.length; i++) {
            found[i] = heads.get(channels[i], loadLater);
        }
        if (!keys.isEmpty()) {
            RowReader reader = new RowReader(new byte[0]);
            writes.readHeads(keys, (ordinal, array, from, to, address) -> {
                ChannelHead head = missing.get(ordinal);
                head.load(reader.moveTo(array, from, to), true);
                head.address = address;
            });
        }
        return found;
    }

    /** Where a channel's messages of this entry go. */
    public RunBuilder run(ChannelHead head) {
        heads.changed(head);
        if (head.runOfEntry == 0) {
            Lineage.beforeGrowth(writes, progress, head);
            head.startAtFloor(progress);
            ofEntry.add(new RunBuilder(head));
            head.runOfEntry = ofEntry.size();
        }
        return ofEntry.get(head.runOfEntry - 1);
    }

    /**
     * Gives a message its channel's next serial and the shard's.
     *
     * @param section ordinal of the section in the entry
     * @param ordinal of the message in the section
     */
    public void append(RunBuilder run, int section, int ordinal, int bytes) {
        run.head.lastSerial++;
        addBytes(run.head, bytes);
        progress.shardSerial++;
        run.add(section, ordinal, bytes, progress.shardSerial);
        if (MessageDetails.recordsSizes(progress)) {
            run.details().addSize(bytes);
        }
    }

    void addBytes(ChannelHead head, long bytes) {
        head.bytes += bytes;
        unsettledBytes += bytes;
        if (progress.storedBytes >= 0) {
            progress.storedBytes += bytes;
        }
    }

    /** Reads every head once. From then on, {@link Progress#storedBytes} follows them. */
    public void countStoredBytes() {
        long bytes = unsettledBytes;
        try (Cursor rows = writes.beforeBatch().ascending(Keys.start(Keys.HEADS), Keys.end(Keys.HEADS))) {
            while (rows.next()) {
                bytes += ChannelHead.read(rows.key(), rows.value(), false).bytes;
            }
        }
        progress.storedBytes = bytes;
    }

    /** Notes the time to live, if any, of a message of the present entry. Call it in serial order. */
    public void expires(ChannelKey channel, long serial, long ttlMillis) {
        if (ttlMillis > 0 && MessageDetails.recordsTtls(progress)) {
            RunBuilder run = run(heads.get(channel));
            run.details().setTtl(serial - run.firstSerial, ttlMillis);
            run.head.marks = run.head.marks.withLastExpiring(serial);
        }
    }

    /** Adds the label of a message of the present entry to its posting. Call it in serial order. */
    public void label(ChannelHead head, long serial, Label label) {
        run(head).details().addLabel(label);
        head.marks = head.marks.withLabelAt(serial);
    }

    /** Indexes the entry's messages; returns the channels that got some. */
    public List<ChannelHead> endEntry(SliceLocator locator) {
        if (!isCheapToDecode()) {
            heads.trim();
        }
        if (ofEntry.isEmpty()) {
            return List.of();
        }
        List<ChannelHead> touched = new ArrayList<>(ofEntry.size());
        EntryIndexer indexer = new EntryIndexer(writes, progress, progress.logTime, ofEntry.size(), locator);
        for (RunBuilder run : ofEntry) {
            ChannelHead head = run.head;
            head.runOfEntry = 0;
            indexer.add(head, run.build(progress.index, progress.logTime));
            touched.add(head);
        }
        indexer.finish();
        ofEntry.clear();
        return touched;
    }

    /** The oldest run of a channel that retains some. */
    Run oldest(ChannelHead head) {
        if (head.oldest == null) {
            head.oldest =
                    head.postedFrom == 0 ? oldestPostings(head) : head.blocks().oldest(writes, head);
        }
        Run run = head.oldest.peek();
        if (run == null || run.firstSerial() != head.firstSerial) {
            throw new StateBrokenException(
                    "channel " + head.channel() + " starts at " + head.firstSerial + " but its oldest run is " + run);
        }
        return run;
    }

    /** Whether retention has not removed a run yet. */
    boolean isRetained(EntryRuns.Name run) {
        return head(run).retains(run.firstSerial());
    }

    /** Takes the oldest run away from its channel. */
    void trim(ChannelHead head, Run run) {
        trim(head, run.lastSerial(), run.bytes(), run.index(), run.timeMillis());
    }

    /** The same by the run's numbers. */
    void trim(ChannelHead head, long lastSerial, long bytes, long index, long timeMillis) {
        takeOldest(head);
        head.firstSerial = lastSerial + 1;
        addBytes(head, -bytes);
        head.trimmedTime = timeMillis;
        if (head.postedFrom == 0) {
            head.trimmedIndex = index;
        } else if (head.isEmpty() || head.firstSerial == head.postedFrom) {
            head.blocks().removeFirst(writes, head);
            head.dropBlocks();
            head.postedFrom = head.isEmpty() ? head.postedFrom : 0;
        }
        heads.changed(head);
        progress.digest.add(index);
        progress.digest.add(head.firstSerial);
    }

    public void settle() {
        RowWriter buffer = new RowWriter();
        HeadBatch batch = new HeadBatch(heads.changes());
        Consumer<ChannelHead> write = head -> head.addTo(batch, buffer);
        if (isCheapToDecode()) {
            heads.settleAndClear(write);
        } else {
            heads.settle(write);
        }
        writes.changeHeads(batch);
        unsettledBytes = 0;
    }

    private static void takeOldest(ChannelHead head) {
        Deque<Run> oldest = head.oldest;
        if (oldest != null) {
            oldest.remove();
            head.oldest = oldest.isEmpty() ? null : oldest;
        }
    }

    private Deque<Run> oldestPostings(ChannelHead head) {
        List<Run> runs = RunCursor.block(writes, head, head.firstSerial);
        return new ArrayDeque<>(runs.subList(0, Math.min(runs.size(), OLDEST_RUNS_MAX)));
    }
}

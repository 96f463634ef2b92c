package dev.skein.replication.shard.channel;

import com.google.protobuf.ByteString;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A channel's index below feature level 7: full {@link RunBlock}s in {@link Keys#RUNS}, and an open one in its head.
 * Stored history is never converted, so a channel keeps this until retention has trimmed its last block. Owned like its
 * head.
 */
public final class LegacyBlocks {
    /** Where the first block with retained runs starts, which may be the open one. */
    private long first;

    /** The serial after that block if it is full and was read, else 0. Saves a second read. Not part of the row. */
    private long firstEnd;

    private final RunBlock open;

    private LegacyBlocks(long first, RunBlock open) {
        this.first = first;
        this.open = open;
    }

    /** No runs yet; the first one will have this serial. */
    static LegacyBlocks emptyAt(long serial) {
        return new LegacyBlocks(serial, new RunBlock(serial));
    }

    /** Reads its part of a head's row. */
    static LegacyBlocks read(RowReader row, boolean withRuns) {
        long first = row.number();
        long openSerial = row.number();
        ByteString runs = row.bytes();
        return new LegacyBlocks(
                first, withRuns ? RunBlock.read(openSerial, runs.toByteArray()) : new RunBlock(openSerial));
    }

    void write(RowWriter row) {
        row.number(first).number(open.firstSerial()).bytes(open.bytes(), 0, open.size());
    }

    /** Whether the full block that starts at a serial has retained runs. */
    public boolean retainsBlock(long firstSerial) {
        return first <= firstSerial && firstSerial < open.firstSerial();
    }

    /** Whether finding the run of a serial needs a head that was read with its runs. */
    public boolean isInHead(long serial) {
        return serial >= open.firstSerial();
    }

    void add(PendingWrites writes, ChannelHead head, Run run) {
        open.add(run);
        if (open.isFull()) {
            writes.append(Keys.run(head.key(), open.firstSerial()), open.row());
            open.next(run.lastSerial() + 1);
        }
    }

    /** The runs of the block that holds a retained serial. */
    List<Run> find(StoreReader view, ChannelHead head, long serial) {
        if (isInHead(serial)) {
            return open.runs();
        }
        try (Cursor found = view.descending(Keys.run(head.key(), first), Keys.run(head.key(), serial + 1))) {
            return found.next() ? RunBlock.runs(Keys.lastNumber(found.key()), found.value()) : List.of();
        }
    }

    /** What is left of the first block; when nothing is, the block goes and the next one is the first. */
    Deque<Run> oldest(PendingWrites writes, ChannelHead head) {
        Deque<Run> retained = head.firstSerial == firstEnd ? new ArrayDeque<>() : retained(writes, head);
        if (retained.isEmpty()) {
            removeFirst(writes, head);
            retained = retained(writes, head);
        }
        return retained;
    }

    /** Everything in the first block is gone. */
    void removeFirst(PendingWrites writes, ChannelHead head) {
        if (first != open.firstSerial()) {
            writes.remove(Keys.run(head.key(), first));
        }
        first = head.firstSerial;
        firstEnd = 0;
    }

    private Deque<Run> retained(StoreReader view, ChannelHead head) {
        Deque<Run> retained = new ArrayDeque<>();
        for (Run run : firstBlock(view, head)) {
            if (run.firstSerial() >= head.firstSerial) {
                retained.add(run);
            }
        }
        return retained;
    }

    private List<Run> firstBlock(StoreReader view, ChannelHead head) {
        if (first == open.firstSerial()) {
            return open.runs();
        }
        byte[] row = view.get(Keys.run(head.key(), first));
        if (row == null && first < head.firstSerial) {
            // Index files omit a block of which every run is trimmed.
            return List.of();
        }
        if (row == null) {
            throw new StateBrokenException("channel " + head.channel() + " has no block of runs at " + first);
        }
        List<Run> runs = RunBlock.runs(first, row);
        firstEnd = runs.getLast().lastSerial() + 1;
        return runs;
    }
}

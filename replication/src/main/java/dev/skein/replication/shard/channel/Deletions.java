package dev.skein.replication.shard.channel;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.row.ErasureJournal;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Takes messages out of the middle of a channel: deleted ranges, and messages superseded by a later one with the same
 * key. Each leaves a gap and work for erasure. Owned by the apply thread.
 */
public final class Deletions {

    /** Runs of a range that apply looks up itself. Erasure finds the entries of the others later. */
    private static final int RUNS_LOOKED_UP_MAX = 256;

    private final PendingWrites writes;
    private final ChannelTable channels;
    private final Retention retention;
    private final DeadEntries dead;
    private final ErasureJournal journal;
    private final GapTable gaps;
    private final KeyTable keys;
    private final HoleTable holes;

    /** Channels that got a gap in the present entry. */
    private final Set<ChannelHead> touched = new LinkedHashSet<>();

    public Deletions(
            PendingWrites writes,
            Progress progress,
            ChannelTable channels,
            Retention retention,
            DeadEntries dead,
            ErasureJournal journal) {
        this.writes = writes;
        this.channels = channels;
        this.retention = retention;
        this.dead = dead;
        this.journal = journal;
        this.holes = new HoleTable(writes, progress);
        this.gaps = channels.gaps;
        this.keys = new KeyTable(writes, progress);
    }

    /** Hides a range that ends at or below the channel's last serial. All its runs must be indexed. */
    public void hide(String channel, HistoryGap range) {
        ChannelHead head = channels.changing(channel);
        channels.labels.hiding(head, range.getFirstSerial(), range.getLastSerial());
        release(head, Math.max(range.getFirstSerial(), head.firstReadable()), range.getLastSerial());
        gaps.add(head, range.getFirstSerial(), range.getLastSerial(), range.getCause());
        touched.add(head);
    }

    /**
     * Hides readable messages whose labels the caller has dealt with. It needs no lookup in the index.
     *
     * @param indexes the entries that hold them
     * @param changes whether they are all changes
     */
    public void hideLabelled(ChannelHead head, HistoryGap range, Collection<Long> indexes, boolean changes) {
        channels.changed(head);
        indexes.forEach(index -> lost(head, index));
        gaps.addLabelled(head, range, changes);
        touched.add(head);
    }

    /** Makes a message of the present entry the latest of its key; returns the gap that the one before it leaves. */
    public Optional<HistoryGap> supersede(String channel, ByteString key, long serial) {
        ChannelHead head = channels.changing(channel);
        KeyTable.Latest before = keys.put(head, key, serial);
        if (before == null || !gaps.addIfReadable(head, before.serial(), GapCause.GAP_CAUSE_SUPERSEDED)) {
            return Optional.empty();
        }
        lost(head, before.index());
        touched.add(head);
        return Optional.of(Gaps.of(before.serial(), before.serial(), GapCause.GAP_CAUSE_SUPERSEDED));
    }

    /** The same for a restored message. It supersedes nothing: the backup's gaps say what was superseded. */
    public void restoreKey(String channel, ByteString key, long serial) {
        keys.put(channels.changing(channel), key, serial);
    }

    /** Trims what the new gaps allow. The entry's runs must be indexed. */
    public void endEntry() {
        if (!touched.isEmpty()) {
            holes.endEntry();
            touched.forEach(retention::trimCleared);
            touched.clear();
        }
    }

    private void release(ChannelHead head, long first, long last) {
        if (first > last) {
            return;
        }
        RunCursor runs = RunCursor.up(writes, head, first);
        long next = first;
        for (int seen = 0; next <= last; seen++) {
            Run run = runs.next();
            if (seen == RUNS_LOOKED_UP_MAX) {
                journal.serials(head.channel(), next, last);
                dead.suspectFrom(run.index());
                return;
            }
            if (!run.slices().isEmpty()) {
                keys.forget(head, run, first, last);
                lost(head, run.index());
            }
            next = run.lastSerial() + 1;
        }
    }

    private void lost(ChannelHead head, long index) {
        holes.hidden(head, index);
        journal.entry(index);
        retention.hidden(index);
    }
}

package dev.skein.replication.shard.channel;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import java.util.Collection;
import java.util.LinkedHashSet;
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
    private final RemovalDispatcher removals;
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
            RemovalDispatcher removals) {
        this.writes = writes;
        this.channels = channels;
        this.retention = retention;
        this.removals = removals;
        this.holes = new HoleTable(writes, progress);
        this.gaps = channels.gaps;
        this.keys = new KeyTable(writes, progress);
    }

    /** Deletes a range that ends at or below the channel's last serial. Its trimmed part is only reported. */
    public void delete(ChannelHead head, long first, long last) {
        long retained = Math.max(first, head.firstSerial);
        if (retained <= last) {
            addGap(head, Gaps.of(retained, last, GapCause.GAP_CAUSE_DELETED), RemovalCause.DELETED);
        }
        if (first <= last) {
            removals.hidden(head, Gaps.of(first, last, GapCause.GAP_CAUSE_DELETED), RemovalCause.DELETED);
        }
    }

    /** Hides a range that ends at or below the channel's last serial. All its runs must be indexed. */
    public void hide(String channel, HistoryGap range, RemovalCause cause) {
        ChannelHead head = channels.head(channel);
        addGap(head, range, cause);
        removals.hidden(head, range, cause);
    }

    /**
     * Hides readable messages whose labels the caller has dealt with. It needs no lookup in the index.
     *
     * @param indexes the entries that hold them
     */
    public void hideLabelled(ChannelHead head, HistoryGap range, Collection<Long> indexes, RemovalCause cause) {
        channels.changed(head);
        removals.beforeHide(head, range.getFirstSerial(), range.getLastSerial(), cause);
        indexes.forEach(index -> release(head, index, cause));
        gaps.addLabelled(head, range, cause != RemovalCause.DELETED_BY_CHANGE);
        touched.add(head);
        removals.hidden(head, range, cause);
    }

    /** Makes a message of the present entry the latest of its key, and hides the one before it. */
    public void supersede(String channel, ByteString key, long serial, RemovalCause cause) {
        ChannelHead head = channels.changing(channel);
        KeyTable.Latest before = keys.put(head, key, serial);
        if (before == null) {
            return;
        }
        removals.beforeHide(head, before.serial(), before.serial(), cause);
        if (gaps.addIfReadable(head, before.serial(), GapCause.GAP_CAUSE_SUPERSEDED)) {
            release(head, before.index(), cause);
            touched.add(head);
            removals.hidden(head, Gaps.of(before.serial(), before.serial(), GapCause.GAP_CAUSE_SUPERSEDED), cause);
        }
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

    private void addGap(ChannelHead head, HistoryGap range, RemovalCause cause) {
        channels.changed(head);
        removals.beforeHide(head, range.getFirstSerial(), range.getLastSerial(), cause);
        releaseRuns(head, Math.max(range.getFirstSerial(), head.firstReadable()), range.getLastSerial(), cause);
        gaps.add(head, range.getFirstSerial(), range.getLastSerial(), range.getCause());
        touched.add(head);
    }

    private void releaseRuns(ChannelHead head, long first, long last, RemovalCause cause) {
        if (first > last) {
            return;
        }
        RunCursor runs = RunCursor.up(writes, head, first);
        long next = first;
        for (int seen = 0; next <= last; seen++) {
            Run run = runs.next();
            if (seen == RUNS_LOOKED_UP_MAX) {
                removals.releaseLater(head, next, last, run.index());
                return;
            }
            if (!run.slices().isEmpty()) {
                holes.hidden(head, run.index(), cause);
                removals.release(head, run, first, last, cause);
            }
            next = run.lastSerial() + 1;
        }
    }

    private void release(ChannelHead head, long index, RemovalCause cause) {
        holes.hidden(head, index, cause);
        removals.release(index, cause);
    }
}

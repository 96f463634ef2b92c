package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.shard.index.PostingCursor;
import dev.skein.replication.shard.row.ErasureJournal;
import dev.skein.replication.shard.row.Progress;

/**
 * The one path on which {@link Deletions} and {@link Retention} report that messages have left a channel. It tells
 * every {@link RemovalListener}, and releases the messages' keys, index rows and bytes in the log. Owned by the apply
 * thread.
 */
public final class RemovalDispatcher {
    private final Progress progress;
    private final KeyTable keys;
    private final DeadEntries dead;
    private final ErasureJournal journal;
    private final TrimTotals totals;
    private final TrimmedRun trimmed = new TrimmedRun();
    private RemovalListener[] listeners = {};

    public RemovalDispatcher(KeyTable keys, DeadEntries dead, ErasureJournal journal, TrimTotals totals) {
        this.progress = keys.progress();
        this.keys = keys;
        this.dead = dead;
        this.journal = journal;
        this.totals = totals;
    }

    /**
     * Sets the listeners, in the order in which they are told. Some of them remove messages, so they are created later.
     */
    public void tell(RemovalListener... all) {
        listeners = all;
    }

    void beforeHide(ChannelHead head, long first, long last, RemovalCause cause) {
        for (RemovalListener listener : listeners) {
            listener.beforeHide(head, first, last, cause);
        }
    }

    void hidden(ChannelHead head, HistoryGap range, RemovalCause cause) {
        for (RemovalListener listener : listeners) {
            listener.hidden(head, range, cause);
        }
    }

    /** A gap is about to hide the part of a run that lies within a range. */
    void release(ChannelHead head, Run run, long first, long last, RemovalCause cause) {
        keys.forget(head, run, first, last);
        release(run.index(), cause);
    }

    /** A gap hides messages of an entry whose keys are dealt with. */
    void release(long index, RemovalCause cause) {
        dead.suspect(index);
        totals.add();
        // Erasure has had expiring messages on its schedule since they were published.
        if (cause != RemovalCause.EXPIRED) {
            journal.entry(index);
        }
    }

    /** A gap hides more runs than apply looks up, from an entry on. Scans find their entries later. */
    void releaseLater(ChannelHead head, long first, long last, long fromIndex) {
        journal.serials(head.channel(), first, last);
        dead.suspectFrom(fromIndex);
    }

    /** A run was trimmed ahead of its entry's other runs. Expiry needs no such call: it removes whole entries. */
    void releaseTrimmed(long index) {
        if (progress.isBounded()) {
            dead.suspect(index);
        }
        journal.entry(index);
    }

    /** @param readable the run's first serial outside the gaps; beyond the run if it has none */
    void trimmed(ChannelHead head, Run run, long readable) {
        keys.forget(head, run, run.firstSerial(), run.lastSerial());
        trimmed(head, trimmed.of(run, readable));
    }

    /** The same for a channel without gaps and keys. */
    void trimmed(ChannelHead head, PostingCursor run) {
        trimmed(head, trimmed.of(run));
    }

    private void trimmed(ChannelHead head, TrimmedRun run) {
        totals.add();
        for (RemovalListener listener : listeners) {
            listener.trimmed(head, run);
        }
    }
}

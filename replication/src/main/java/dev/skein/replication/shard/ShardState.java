package dev.skein.replication.shard;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.presence.PresenceOutcome;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.DeadEntries;
import dev.skein.replication.shard.channel.Retention;
import dev.skein.replication.shard.channel.TrimTotals;
import dev.skein.replication.shard.dedup.MessageIdWindow;
import dev.skein.replication.shard.dedup.ProducerTable;
import dev.skein.replication.shard.presence.PresenceTable;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.ShardStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Everything that applying an entry may change, put together. Memory holds only what the present batch changed and a few recent
 * rows; the rest is in the store. Owned by the apply thread; made anew when a snapshot was loaded.
 */
final class ShardState {

    /** Suspected rows of {@link Keys#ENTRIES} that each applied entry pays for; it adds at most one row. */
    private static final int CHECKS_PER_ENTRY = 8;

    /** Rows of silent producers that each section pays for: twice what it can add, so that the sweep keeps up. */
    private static final int PRODUCER_ROWS_PER_SECTION = 4;

    /** Rows that one {@link #tidy} looks at: a few milliseconds. */
    private static final int TIDY_ROWS_MAX = 1_024;

    final Progress progress;

    /** The batch's new messages, in order. They refer to the entries' bytes; nothing is copied yet. */
    final List<TailSlice> tails = new ArrayList<>();

    private final PendingWrites writes;
    private final ChannelTable channels;
    private final ProducerTable producers;
    private final MessageIdWindow ids;
    private final DeadEntries dead;
    private final Retention retention;
    private final SectionApplier sections;
    final PresenceTable presence;

    /** What became of the last entry's changes of presence, in order. */
    List<PresenceOutcome> presenceOutcomes = List.of();

    /** Suspected rows that the entries of this batch have paid for. */
    private long checksDue;

    ShardState(ShardStore store, TrimTotals totals) {
        progress = Progress.of(store);
        writes = new PendingWrites(store);
        channels = new ChannelTable(writes, progress);
        producers = new ProducerTable(writes, progress);
        ids = new MessageIdWindow(writes, progress);
        dead = new DeadEntries(writes, progress, channels);
        retention = new Retention(writes, progress, channels, dead, totals);
        sections = new SectionApplier(progress, channels, producers, ids, tails);
        presence = new PresenceTable(writes, progress, store);
    }

    /** Applies an entry: policy first, then the publishes in order, then retention, then presence. */
    List<PublishOutcome> apply(long index, long term, EntryView entry) throws InvalidProtocolBufferException {
        progress.index = index;
        progress.term = term;
        progress.digest.add(index);
        progress.digest.add(term);
        progress.advanceTime(entry.timeMillis());
        if (entry.policy() != null) {
            adopt(entry.policy());
        }
        List<PublishOutcome> outcomes = new ArrayList<>(entry.sections());
        for (int i = 0; i < entry.sections(); i++) {
            outcomes.add(sections.apply(entry.section(i), i));
        }
        ids.endEntry();
        retention.enforce(channels.endEntry());
        if (progress.isBounded()) {
            cleanUp(entry);
        } else {
            sweepAtFirstLevel(entry);
        }
        presenceOutcomes = entry.presence().isEmpty()
                ? List.of()
                : entry.presence().stream().map(presence::apply).toList();
        return outcomes;
    }

    /** Writes the batch. */
    void flush(ShardStore store) {
        dead.check(checksDue);
        checksDue = 0;
        progress.uncheckedFrom = dead.uncheckedFrom();
        channels.settle();
        producers.settle();
        writes.put(Keys.meta(), progress.row());
        store.write(writes);
        writes.clear();
    }

    /** The rows come from a snapshot or from level 1, and may include dead ones. */
    void loaded() {
        if (progress.isBounded() && retention.limitsChannels()) {
            dead.suspectAll();
        }
    }

    /** No message id expires and no producer can be removed before this log time. */
    long nextExpiryMillis() {
        return Math.min(ids.nextExpiry(), producers.nextCheckTime());
    }

    /** See {@link Retention#takeLeftOver}. */
    List<String> takeLeftOver() {
        return retention.takeLeftOver();
    }

    /** Whether {@link #tidy} has anything to do. */
    boolean isUntidy() {
        return dead.isUntidy();
    }

    /** A bounded step of local housekeeping, which changes no result. It is written by the next {@link #flush}. */
    void tidy() {
        dead.tidy(TIDY_ROWS_MAX);
    }

    private void adopt(ShardPolicy policy) {
        boolean wasBounded = progress.isBounded();
        progress.adopt(policy);
        ids.policyChanged();
        retention.policyChanged();
        if (progress.isBounded() && !wasBounded) {
            progress.trimBefore = 0;
            loaded();
        }
    }

    private void cleanUp(EntryView entry) {
        Cleanup cleanup = entry.cleanup();
        long budget = cleanup == null ? 0 : Integer.toUnsignedLong(cleanup.getBudget());
        retention.trimOlder(entry.trimBeforeMillis(), cleanup == null ? Long.MAX_VALUE : budget);
        if (cleanup != null) {
            retention.enforce(cleanup.getTrimChannelsList(), budget);
            retention.forget(cleanup.getForgetChannelsList());
        }
        checksDue += CHECKS_PER_ENTRY + budget;
        ids.sweep(budget);
        producers.sweep(budget + (long) PRODUCER_ROWS_PER_SECTION * entry.sections());
    }

    private void sweepAtFirstLevel(EntryView entry) {
        retention.ageOut(entry.trimBeforeMillis());
        retention.sweep();
        retention.glean();
        ids.sweep(0);
        producers.sweep(0);
    }
}

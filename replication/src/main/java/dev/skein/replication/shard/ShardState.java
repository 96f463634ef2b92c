package dev.skein.replication.shard;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.LetterCommand;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.TailMessage;
import dev.skein.replication.presence.PresenceOutcome;
import dev.skein.replication.shard.change.ChangeApplier;
import dev.skein.replication.shard.change.ChangeIndex;
import dev.skein.replication.shard.change.ChangeRows;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.DeadEntries;
import dev.skein.replication.shard.channel.Deletions;
import dev.skein.replication.shard.channel.Expiry;
import dev.skein.replication.shard.channel.KeyTable;
import dev.skein.replication.shard.channel.LegacyRetention;
import dev.skein.replication.shard.channel.RemovalCause;
import dev.skein.replication.shard.channel.RemovalDispatcher;
import dev.skein.replication.shard.channel.RestoredRuns;
import dev.skein.replication.shard.channel.Retention;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.channel.SliceLocator;
import dev.skein.replication.shard.channel.TrimTotals;
import dev.skein.replication.shard.consumer.ConsumerTable;
import dev.skein.replication.shard.dedup.MessageIdWindow;
import dev.skein.replication.shard.dedup.PauseTable;
import dev.skein.replication.shard.dedup.ProducerTable;
import dev.skein.replication.shard.letter.LetterTables;
import dev.skein.replication.shard.presence.PresenceTable;
import dev.skein.replication.shard.read.EntryLayout;
import dev.skein.replication.shard.read.EntryView;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.replication.shard.room.RoomTable;
import dev.skein.replication.shard.row.ErasureJournal;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.Refusals;
import dev.skein.replication.store.ShardStore;
import dev.skein.wire.SectionView;
import dev.skein.wire.WireReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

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

    final TailEvents tails;

    /** What became of the last entry, if it deletes or restores messages. */
    @Nullable
    CommandOutcome commandOutcome;

    private final PendingWrites writes;
    private final ChannelTable channels;
    private final ProducerTable producers;
    private final MessageIdWindow ids;
    private final PauseTable pauses;
    private final DeadEntries dead;
    private final Retention retention;
    private final LegacyRetention legacyRetention;
    private final Expiry expiry;
    private final SectionApplier sections;
    private final ErasureJournal journal;
    private final Deletions deletions;
    private final RemovalApplier removals;
    private final ImportApplier imports;
    private final LetterTables letters;
    private final ChangeApplier changes;
    final RoomTable rooms;
    final PresenceTable presence;
    final ConsumerTable consumers;

    /** The refusals of the last entry's consumer commands, in order; empty for one that was applied. */
    List<Optional<Error>> consumerOutcomes = List.of();

    /** What became of the last entry's changes of presence, in order. */
    List<PresenceOutcome> presenceOutcomes = List.of();

    /** Suspected rows that the entries of this batch have paid for. */
    private long checksDue;

    /** Of the entry being applied. */
    private SliceLocator locator = SliceLocator.NONE;

    ShardState(ShardStore store, TrimTotals totals) {
        progress = Progress.of(store);
        writes = new PendingWrites(store);
        channels = new ChannelTable(writes, progress);
        producers = new ProducerTable(writes, progress);
        ids = new MessageIdWindow(store, writes, progress);
        pauses = new PauseTable(writes, progress);
        dead = new DeadEntries(writes, progress, channels);
        journal = new ErasureJournal(writes, progress);
        RemovalDispatcher dispatcher = new RemovalDispatcher(new KeyTable(writes, progress), dead, journal, totals);
        retention = new Retention(writes, progress, channels, dispatcher);
        legacyRetention = new LegacyRetention(writes, progress, channels, retention);
        expiry = new Expiry(writes, progress, channels, retention, legacyRetention);
        deletions = new Deletions(writes, progress, channels, retention, dispatcher);
        consumers = new ConsumerTable(writes, progress);
        ChangeIndex labelled = new ChangeIndex(writes, progress);
        changes = new ChangeApplier(labelled, channels, deletions);
        rooms = new RoomTable(writes, progress, channels, this::hasMessage);
        tails = new TailEvents(changes::takeUndone);
        imports = new ImportApplier(
                progress,
                channels,
                new RestoredRuns(writes, progress, channels),
                deletions,
                ids,
                journal,
                consumers,
                labelled,
                rooms);
        sections = new SectionApplier(progress, channels, producers, ids, pauses, changes, rooms, tails.slices);
        letters = new LetterTables(writes, progress, channels, deletions, section -> sections.apply(section, 0));
        removals = new RemovalApplier(writes, progress, channels, deletions, letters);
        presence = new PresenceTable(writes, progress, store);
        dispatcher.tell(changes, letters, consumers, tails, legacyRetention, rooms);
    }

    /**
     * Applies an entry: policy and epoch first, then the progress of consumer groups, then a removal, an import or
     * the publishes in order, then retention, then presence.
     */
    List<PublishOutcome> apply(long index, long term, EntryView entry) throws InvalidProtocolBufferException {
        progress.index = index;
        progress.term = term;
        progress.digest.add(index);
        progress.digest.add(term);
        progress.advanceTime(entry.timeMillis());
        if (entry.policy() != null) {
            adopt(entry.policy());
        }
        tails.broken |= progress.beginEpoch(entry.newEpoch());
        if (entry.recovery() != null) {
            progress.record(entry.recovery());
        }
        consumerOutcomes = entry.consumers().isEmpty()
                ? List.of()
                : entry.consumers().stream().map(consumers::apply).toList();
        changes.beginEntry();
        commandOutcome = command(entry);
        List<PublishOutcome> outcomes = commandOutcome == null ? publish(entry) : List.of();
        ids.endEntry();
        List<ChannelHead> grown = channels.endEntry(locator);
        locator = SliceLocator.NONE;
        if (progress.policy.getChanges()) {
            changes.endEntry(entry.cleanup());
            rooms.takePurges().forEach(removals::purge);
        }
        deletions.endEntry();
        retention.enforce(grown);
        if (progress.isBounded()) {
            cleanUp(entry);
        } else {
            sweepAtFirstLevel(entry);
        }
        journal.endEntry();
        presenceOutcomes = entry.presence().isEmpty()
                ? List.of()
                : entry.presence().stream().map(presence::apply).toList();
        return outcomes;
    }

    private List<PublishOutcome> publish(EntryView entry) throws InvalidProtocolBufferException {
        List<PublishOutcome> outcomes = new ArrayList<>(entry.sections());
        EntryLayout layout = new EntryLayout(entry);
        locator = layout;
        int firstSlice = tails.slices.size();
        long ifAllStored = progress.shardSerial;
        for (int i = 0; i < entry.sections(); i++) {
            SectionView section = entry.section(i);
            layout.add(section);
            ifAllStored += section.messages();
            int before = tails.slices.size();
            outcomes.add(sections.apply(section, i));
            if (progress.policy.getChanges() && !section.ephemeral()) {
                label(tails.slices.subList(before, tails.slices.size()), i);
            }
        }
        if (progress.erases()) {
            if (progress.shardSerial != ifAllStored) {
                journal.entry(progress.index);
            }
            for (int i = firstSlice; i < tails.slices.size(); i++) {
                inspect(tails.slices.get(i));
            }
        }
        return outcomes;
    }

    /** The entry's next section may change these messages again, so their rows are written at once. */
    private void label(List<TailSlice> stored, int section) {
        for (TailSlice tail : stored) {
            Slice slice = new Slice(section, tail.ordinal(), tail.count(), tail.shardSerial());
            changes.stored(tail.channel(), tail.section(), slice.at(locator.locate(slice)), tail.serial());
            if (progress.hasParticipants()) {
                rooms.stored(tail.channel().toString(), tail.section(), tail.ordinal(), tail.count(), tail.serial());
            }
        }
    }

    /** Notes when new messages expire, and lets those with a key supersede earlier ones. */
    private void inspect(TailSlice slice) {
        SectionView section = slice.section();
        letters.published(section, slice.serial());
        boolean keyed = progress.policy.getRetention().getLatestPerKey();
        WireReader reader = section.reader();
        for (int i = 0; i < slice.count() && !section.ephemeral(); i++) {
            int ordinal = slice.ordinal() + i;
            long ttlMillis = MessageFields.ttlMillis(section, ordinal, reader);
            journal.expires(TailMessage.expiry(slice.timeMillis(), ttlMillis));
            channels.expires(slice.channel(), slice.serial() + i, ttlMillis);
            ByteString key = keyed ? MessageFields.key(section, ordinal, reader) : ByteString.EMPTY;
            if (!key.isEmpty()) {
                letters.keyed(slice.channel(), key, slice.serial() + i);
                deletions.supersede(slice.channel().toString(), key, slice.serial() + i, RemovalCause.SUPERSEDED);
            }
        }
    }

    /** Null for an entry that is no deletion, restore or command about dead letters. */
    private @Nullable CommandOutcome command(EntryView entry) throws InvalidProtocolBufferException {
        LetterCommand letterCommand = entry.letters();
        if (letterCommand != null) {
            letters.apply(letterCommand);
            return new CommandOutcome.Applied();
        }
        Removal removal = entry.removal();
        ImportBatch batch = entry.restore();
        if ((removal != null || batch != null) && !progress.erases()) {
            return new CommandOutcome.Refused(Refusals.level(progress.policy.getFeatureLevel()));
        }
        if (batch != null) {
            long before = progress.importedThrough;
            CommandOutcome outcome = imports.apply(batch, entry);
            if (progress.importedThrough != before) {
                tails.broken = true;
                letters.imported(batch, entry);
            }
            return outcome;
        }
        return removal == null ? null : remove(removal, entry);
    }

    private CommandOutcome remove(Removal removal, EntryView entry) throws InvalidProtocolBufferException {
        Optional<CommandOutcome> settled = removals.settled(removal);
        if (settled.isEmpty()) {
            return removals.apply(removal, () -> publish(entry));
        }
        if (entry.sections() > 0) {
            journal.entry(progress.index);
        }
        return settled.get();
    }

    /** Writes the batch. */
    void flush(ShardStore store) {
        dead.check(checksDue);
        checksDue = 0;
        progress.uncheckedFrom = dead.uncheckedFrom();
        channels.settle();
        producers.settle();
        consumers.settle();
        writes.put(Keys.meta(), progress.row());
        store.write(writes);
        writes.clear();
    }

    /** The rows come from a snapshot or from level 1, and may include dead ones. */
    void loaded() {
        if (progress.isBounded() && ChannelLimits.thinsLog(progress)) {
            dead.suspectAll();
        }
    }

    /** No message id expires and no producer, pause or participant of a deleted room can be removed before this log time. */
    long nextExpiryMillis() {
        return rooms.isClearing() ? 0 : Longs.min(ids.nextExpiry(), producers.nextCheckTime(), pauses.nextEnd());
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
        boolean hadPolicy = progress.policy.getVersion() > 0;
        boolean erased = progress.erases();
        boolean wasCurrent = progress.hasLevel(FeatureLevel.SAFE_DEFAULTS);
        progress.adopt(policy);
        letters.policyChanged();
        if (!wasCurrent && progress.hasLevel(FeatureLevel.SAFE_DEFAULTS) && progress.hasParticipants()) {
            rooms.upgrade();
        }
        if (progress.hasLevel(FeatureLevel.SAFE_DEFAULTS) && progress.storedBytes < 0) {
            channels.countStoredBytes();
        }
        if (progress.erases() && !erased && hadPolicy) {
            ErasureJournal.scan(writes, 0, progress.index);
        }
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
        legacyRetention.trimOlder(entry.trimBeforeMillis(), cleanup == null ? Long.MAX_VALUE : budget);
        if (cleanup != null) {
            expiry.sweep(cleanup.getExpiryWatermark(), budget);
            retention.enforce(cleanup.getTrimChannelsList(), budget);
            retention.forget(cleanup.getForgetChannelsList());
        }
        checksDue += CHECKS_PER_ENTRY + budget;
        ids.sweep(budget);
        producers.sweep(budget + (long) PRODUCER_ROWS_PER_SECTION * entry.sections());
        pauses.sweep(budget + 2L * entry.sections());
        rooms.sweep(budget);
    }

    private void sweepAtFirstLevel(EntryView entry) {
        legacyRetention.sweepAtFirstLevel(entry.trimBeforeMillis());
        ids.sweep(0);
        producers.sweep(0);
    }

    private boolean hasMessage(String channel, long serial) {
        return new ChangeRows(writes, channels.head(channel)).unexpired(serial, progress.logTime) != null;
    }
}

package dev.skein.replication.shard;

import com.codahale.metrics.Timer;
import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.ActivityQuery;
import dev.skein.proto.node.v1.ReadFoldedRequest;
import dev.skein.proto.node.v1.ReadFoldedResponse;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.ListedChannel;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import dev.skein.replication.ShardReplica.Following;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.consumer.ShardLetters;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.presence.MemberCounts;
import dev.skein.replication.presence.MemberPage;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelLimits;
import dev.skein.replication.shard.channel.RetainedRuns;
import dev.skein.replication.shard.channel.TrimTotals;
import dev.skein.replication.shard.channel.TrimmedChannels;
import dev.skein.replication.shard.consumer.ConsumerReader;
import dev.skein.replication.shard.index.Indexer;
import dev.skein.replication.shard.letter.LetterReader;
import dev.skein.replication.shard.presence.PresenceHolder;
import dev.skein.replication.shard.presence.PresenceReader;
import dev.skein.replication.shard.presence.PresenceTable;
import dev.skein.replication.shard.presence.PresenceWatches;
import dev.skein.replication.shard.read.ChannelReader;
import dev.skein.replication.shard.read.EntrySource;
import dev.skein.replication.shard.read.LogScanner;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.read.TailSlice;
import dev.skein.replication.shard.removal.Erasure;
import dev.skein.replication.shard.room.RecentActivity;
import dev.skein.replication.shard.row.AppliedPoint;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.LoadGuard;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.StateBrokenException;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotFile;
import dev.skein.replication.shard.snapshot.SnapshotTask;
import dev.skein.replication.shard.snapshot.StateSnapshots;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreView;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.SectionView;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica's deterministic state machine: committed entries in, outcomes and new messages out.
 *
 * <p>Threads: {@link #begin}, the batch, {@link #prepareSnapshot} and {@link #loadSnapshot} belong to the shard's
 * apply thread. Everything else may be called from anywhere; it reads what the last finished batch left, never a batch in
 * progress.
 *
 * <p>Never reads a clock to decide anything: time is log time, the largest time of all entries so far. Only reads use the wall
 * clock, to tell which messages outlived their time to live.
 */
public final class ShardMachine implements AutoCloseable {

    private final ShardStore store;
    private final ShardMetrics metrics;
    private final TimeSource time;
    private final Followers followers = new Followers();
    private final ChannelReader reader;
    private final LogScanner scanner;
    private final StateSnapshots snapshots;
    private final LoadGuard guard = new LoadGuard();
    private final StatePoints points = new StatePoints();
    private final PresenceWatches watches = new PresenceWatches();
    private final PresenceReader presence;
    private final ConsumerReader consumers;
    private final TrimTotals trimmed = new TrimTotals();
    private final Housekeeping housekeeping;
    private final Erasure erasure;
    private final Indexer indexer;
    private final RecentActivity activity;
    private final OpenExports exports = new OpenExports();

    private ShardState state;
    private volatile AppliedPoint applied = AppliedPoint.START;
    private volatile ShardPolicy policy = ShardPolicy.getDefaultInstance();
    private volatile Map<ByteString, PresenceHolder> holders = Map.of();
    private volatile Map<String, ConsumerProgress> consumerHeaders = Map.of();
    private volatile boolean thinsLog;
    private volatile long storedBytes;
    private volatile @Nullable Throwable broken;
    private IntConsumer markLevel = level -> {};

    /**
     * Goes on from what the store holds; empty when it holds no whole state.
     *
     * @param entries the Raft log, which holds the messages
     * @param time for time to live at reads
     * @param index the place for the message index, which snapshots leave out from feature level 2 on
     */
    public ShardMachine(
            ShardId shard,
            ShardStore store,
            EntrySource entries,
            TimeSource time,
            ShardMetrics metrics,
            IndexFiles index) {
        this.store = store;
        this.metrics = metrics;
        this.time = time;
        this.reader = new ChannelReader(store, entries, time, guard);
        this.scanner = reader.newScanner();
        this.activity = new RecentActivity(time);
        this.housekeeping = new Housekeeping(store, guard);
        this.indexer = new Indexer(store, new RetainedRuns(), trimmed::runs);
        this.erasure = new Erasure(store, guard);
        this.presence = new PresenceReader(store, guard);
        this.consumers = new ConsumerReader(store, guard, () -> consumerHeaders);
        this.snapshots = new StateSnapshots(shard, store, guard, index, this::trimmedRuns);
        if (store.get(Keys.meta()) == null) {
            // A load that was cut off leaves rows without progress: they mean nothing.
            store.clear();
        }
        this.state = new ShardState(store, trimmed);
        show(false);
    }

    /** Sets what durably records a {@link FeatureLevel} before state of that level is used. Call it before apply. */
    public void beforeFeatureLevel(IntConsumer mark) {
        markLevel = mark;
        mark.accept(policy.getFeatureLevel());
    }

    /** The last applied index and what belongs to it, as one consistent picture. */
    public AppliedPoint applied() {
        return applied;
    }

    public long appliedIndex() {
        return applied.index();
    }

    /** Rolling digest of every effect so far; equal on all replicas at an equal applied index. */
    public long digest() {
        return applied.digest();
    }

    /** Digests at indexes where other replicas have one too, the last applied index included. */
    public Map<Long, Long> statePoints() {
        Map<Long, Long> all = points.all();
        AppliedPoint present = applied;
        all.put(present.index(), present.digest());
        return all;
    }

    StatePoints points() {
        return points;
    }

    /** The upkeep of snapshots and their index files. */
    public StateSnapshots snapshots() {
        return snapshots;
    }

    /** Size of a snapshot's file; 0 when there is none. */
    public long snapshotBytes(Path directory) {
        return SnapshotFile.bytes(directory);
    }

    public long logTimeMillis() {
        return applied.logTimeMillis();
    }

    /** The policy in force; empty before the first. */
    public ShardPolicy policy() {
        return policy;
    }

    /** Bytes of the retained messages; 0 below feature level 9. */
    public long storedBytes() {
        return storedBytes;
    }

    public long policyVersion() {
        return policy.getVersion();
    }

    /** The {@link FeatureLevel} whose rules and formats this shard follows. */
    public int featureLevel() {
        return FeatureLevel.of(policy.getFeatureLevel());
    }

    /** Whether a policy of {@link FeatureLevel#SERVED} or higher is in force. Until then the shard takes no request. */
    public boolean isServed() {
        return featureLevel() >= FeatureLevel.SERVED;
    }

    /** The shard's epoch, 0 before the first policy. */
    public long epoch() {
        return policy.getEpoch();
    }

    /**
     * Starts a batch. The batch before it must be finished.
     *
     * @throws StateBrokenException when the machine broke before
     */
    public ApplyBatch begin() {
        Throwable cause = broken;
        if (cause != null) {
            throw new StateBrokenException("shard state is broken", cause);
        }
        housekeeping.pause();
        return new ApplyBatch(this, state);
    }

    /** What removes expired state without traffic. */
    public Housekeeping housekeeping() {
        return housekeeping;
    }

    /** What sorts the postings by channel. */
    public Indexer indexer() {
        return indexer;
    }

    /** What this replica must erase from its log. */
    public Erasure erasure() {
        return erasure;
    }

    /** Whether entries may have become needless anywhere in the log, and not only at its beginning. */
    public boolean thinsLog() {
        return thinsLog;
    }

    /** Runs (a channel's messages of one entry) that were trimmed or lost messages since this machine was opened. */
    public long trimmedRuns() {
        return trimmed.runs();
    }

    /**
     * The state as it is now, to be written later from any thread while apply goes on.
     *
     * @return write and close it
     */
    public SnapshotTask prepareSnapshot() {
        if (hasPostings()) {
            indexer.seal(applied.index());
        }
        return new SnapshotTask(snapshots, store, applied);
    }

    /**
     * Replaces the state by a snapshot, unless the state is already as far or farther. Everything is verified before anything is
     * replaced. Followers are told that they lost the tail.
     *
     * @return whether the state was replaced
     * @throws SnapshotDamagedException when the snapshot is damaged or isn't this shard's; the state is as before
     */
    public boolean loadSnapshot(Path directory) throws IOException {
        AppliedPoint found = snapshots.verify(directory);
        if (found.index() <= applied.index()) {
            return false;
        }
        StateSnapshots.Load load = snapshots.prepareLoad(directory, found, applied.index());
        housekeeping.pause();
        indexer.stop();
        guard.begin();
        reader.recentPages().forgetAll();
        try {
            load.run();
            indexer.restart();
        } catch (RuntimeException | IOException e) {
            broke(new StateBrokenException("snapshot load was interrupted", e));
            throw e;
        }
        restart();
        return true;
    }

    /** See {@link dev.skein.replication.ShardReplica#extent}. */
    public ChannelExtent extent(String channel) {
        return reader.extent(channel);
    }

    /**
     * See {@link dev.skein.replication.ShardReplica#read}. Looks at a bounded number of messages, so a page over many expired ones
     * may be short and still have a next serial.
     *
     * @throws EntryMissingException when a retained message can't be read
     */
    public ChannelPage read(ChannelQuery query) {
        return reader.read(query);
    }

    /** See {@link dev.skein.replication.ShardReplica#readFolded}. */
    public ReadFoldedResponse readFolded(ReadFoldedRequest request) {
        return reader.readFolded(request);
    }

    /** See {@link dev.skein.replication.ShardReplica#readFoldedFromMemory}. */
    public Optional<ReadFoldedResponse> readFoldedFromMemory(ReadFoldedRequest request) {
        return reader.readFoldedFromMemory(request);
    }

    /** See {@link dev.skein.replication.ShardReplica#countUnread}. */
    public List<UnreadCount> countUnread(ReadUnreadRequest request) {
        return reader.countUnread(request);
    }

    /** See {@link dev.skein.replication.ShardReplica#readRooms}. */
    public ReadRoomsResponse readRooms(ReadRoomsRequest request) {
        return request.hasActivity() ? activity.read(request.getActivity()) : reader.readRooms(request);
    }

    /** See {@link dev.skein.replication.ShardReplica#awaitActivity}. */
    public CompletableFuture<Void> awaitActivity(ActivityQuery query) {
        return activity.await(query);
    }

    /** Counts a channel's readable messages in a range, from the index. */
    public long countReadable(String channel, long firstSerial, long lastSerial) {
        return reader.countReadable(channel, firstSerial, lastSerial);
    }

    /** See {@link dev.skein.replication.ShardReplica#channels}. */
    public Map<String, ListedChannel> channels(String prefix, String after, int max) {
        return reader.channels(prefix, after, max);
    }

    /** See {@link dev.skein.replication.ShardReplica#dump}. Expired messages are there until retention takes them. */
    public void dump(Consumer<DumpedMessage> rows) {
        reader.dump(rows);
    }

    /** See {@link dev.skein.replication.ShardReplica#previewRemoval}. */
    public RemovalResult previewRemoval(Removal removal) {
        try (StoreView view = guard.view(store)) {
            Progress progress = Progress.of(view);
            progress.advanceTime(time.wallMillis());
            ChannelHead head = ChannelHead.of(view, progress, removal.getChannel());
            Optional<Error> refusal = RemovalRules.refusal(removal, view, progress, head);
            if (refusal.isPresent()) {
                throw new ReplicationException(refusal.get());
            }

            return LetterReader.preview(view, removal, head, RemovalRules.resolve(removal, view, progress, head));
        }
    }

    /** See {@link dev.skein.replication.ShardReplica#export}. */
    public ShardExport export(long afterIndex, long idsSinceMillis) {
        return exports.add(() -> reader.export(afterIndex, idsSinceMillis), consumers::backlogs);
    }

    /** Reads the shard in log order. */
    public LogScanner scanner() {
        return scanner;
    }

    /** See {@link dev.skein.replication.ShardReplica#follow}. */
    public Following follow(String channel, TailListener listener) {
        synchronized (followers.lock()) {
            return followers.add(channel, reader.extent(channel), listener);
        }
    }

    public boolean isFollowed(String channel) {
        return followers.has(ChannelKey.of(channel));
    }

    /** See {@link dev.skein.replication.ShardReplica#relay}. */
    public void relay(SectionView section) {
        followers.relay(section, time.wallMillis(), reader);
    }

    /** See {@link dev.skein.replication.presence.ShardPresence#members}. */
    public MemberPage members(String channel, String after, int max) {
        return presence.members(channel, after, max);
    }

    /** See {@link dev.skein.replication.presence.ShardPresence#counts}. */
    public MemberCounts memberCounts(String channel) {
        return presence.counts(channel);
    }

    /** See {@link dev.skein.replication.presence.ShardPresence#watch}. */
    public ShardPresence.Watch watchMembers(String channel, ShardPresence.Listener listener) {
        return watches.add(channel, listener);
    }

    /** The tables of dead letters. */
    public ShardLetters letters() {
        return new LetterReader(store, guard, time);
    }

    /** Whether anybody follows a channel, a pattern, members or room lists on this replica. Takes no lock. */
    public boolean isWatched() {
        return !followers.isEmpty() || scanner.isWatched() || !watches.isEmpty() || activity.isWatched();
    }

    /** The progress of consumer groups. */
    public ConsumerReader consumers() {
        return consumers;
    }

    /** What keeps members present, as of the last applied entry. */
    public Map<ByteString, PresenceHolder> holders() {
        return holders;
    }

    /** Who is in the channels, all together, as of the last applied entry. */
    public long members() {
        return holders.values().stream().mapToLong(PresenceHolder::members).sum();
    }

    /** The first index that holds a retained message; the next index to come when none is retained; nothing while a snapshot is being loaded. */
    public OptionalLong oldestRetainedIndex() {
        try (StoreView view = guard.view(store)) {
            return OptionalLong.of(RetainedEntries.oldest(view, applied.index() + 1));
        } catch (ReplicationException loading) {
            return OptionalLong.empty();
        }
    }

    /** Whether any entry of a stretch holds a retained message. */
    public boolean holdsMessages(IndexRange entries) {
        return reader.holdsMessages(entries);
    }

    /** Log time of the oldest retained message: what retention by age would take first. */
    public OptionalLong oldestRetainedMillis() {
        return reader.oldestRetainedMillis();
    }

    /** The deliberate defect {@link Mutation#DELIVERY_BEFORE_COMMIT}: delivers what may never be committed, with the serials that are next. */
    public void deliverEarly(SectionView section) {
        List<TailSlice> slices = new ArrayList<>();
        for (int part = 0; part < section.parts() && !section.ephemeral(); part++) {
            int first = section.first(part);
            long serial = extent(section.channel(part)).lastSerial() + 1;
            slices.add(new TailSlice(
                    section.channelKey(part),
                    section,
                    first,
                    section.first(part + 1) - first,
                    serial,
                    0,
                    logTimeMillis()));
        }
        followers.pick(slices, List.of(), new TrimmedChannels()).forEach(delivery -> delivery.run(epoch()));
    }

    /** Tells all followers that the tail is lost: the replica is fenced or closes. The store stays open. */
    public void loseFollowers() {
        followers.loseAll();
        scanner.loseAll();
        watches.loseAll();
    }

    @Override
    public void close() {
        loseFollowers();
        reader.recentPages().forgetAll();
        exports.close();
        indexer.stop();
    }

    /** For measuring only. */
    long nanoTime() {
        return time.nanoTime();
    }

    ShardMetrics metrics() {
        return metrics;
    }

    /** Writes a batch, shows it and delivers it. */
    void publish(ShardState batch) {
        synchronized (followers.deliveryLock()) {
            writeAndDeliver(batch);
        }
        List<PresenceTable.ChannelEvent> events = batch.presence.takeEvents();
        metrics.told(events);
        watches.tell(events);
        try {
            if (hasPostings()) {
                indexer.applied(batch.progress);
            }
        } catch (RuntimeException e) {
            throw broke(e);
        }
    }

    private void writeAndDeliver(ShardState batch) {
        List<Followers.Delivery> deliveries;
        TailEvents tails = batch.tails;
        boolean breaksTails = tails.broken;
        synchronized (followers.lock()) {
            try (Timer.Context timed = metrics.writing()) {
                markLevel.accept(batch.progress.policy.getFeatureLevel());
                if (batch.progress.hasLevel(FeatureLevel.COMBINED)) {
                    store.journalHeads();
                    if (!hasPostings() && applied.shardSerial() > 0) {
                        indexer.startAfter(applied);
                    }
                }
                batch.flush(store);
            } catch (RuntimeException e) {
                broke(e);
                throw e;
            }
            tails.report(reader.recentPages());
            show(!breaksTails);
            deliveries = breaksTails ? List.of() : followers.pick(tails.slices, tails.gaps, tails.trimmed);
            tails.gaps.forEach(each -> scanner.removed(each.channel(), each.gap()));
            tails.clear();
        }
        if (breaksTails) {
            scanner.loseAll();
            followers.loseAll();
        }
        deliveries.forEach(delivery -> delivery.run(epoch()));
    }

    private boolean hasPostings() {
        return policy.getFeatureLevel() >= FeatureLevel.COMBINED;
    }

    /** From now on the machine refuses to apply; returns the cause to throw. */
    <T extends Throwable> T broke(T cause) {
        broken = cause;
        return cause;
    }

    /** After the state was replaced as a whole. */
    private void restart() {
        state = new ShardState(store, trimmed);
        markLevel.accept(state.progress.policy.getFeatureLevel());
        state.loaded();
        points.clear();
        broken = null;
        show(false);
        guard.end();
        housekeeping.resume();
        loseFollowers();
    }

    /** @param continues whether the state follows from the last one by the batch's events */
    private void show(boolean continues) {
        consumerHeaders = state.consumers.show();
        reader.recentPages().applied(state.progress.index);
        storedBytes = Math.max(0, state.progress.storedBytes);
        applied = state.progress.point();
        policy = state.progress.policy;
        thinsLog = ChannelLimits.thinsLog(state.progress);
        holders = state.presence.holders();
        trimmed.show();
        housekeeping.show(state);
        if (state.progress.hasParticipants()) {
            activity.applied(epoch(), applied.index(), state.rooms.takeActivity(), continues);
        }
        TailEvents tails = state.tails;
        long outdated = tails.gaps.isEmpty() ? tails.trimmed.lastShardSerial() : state.progress.shardSerial;
        scanner.show(state.progress, tails.slices, !tails.broken && !tails.hasDeletion(), outdated);
    }
}

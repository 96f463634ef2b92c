package dev.skein.replication.host;

import com.codahale.metrics.Gauge;
import dev.skein.core.ByteBudget;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.AcknowledgedEntries;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.balance.Balancer;
import dev.skein.replication.balance.LocalLoad;
import dev.skein.replication.catchup.Backfiller;
import dev.skein.replication.catchup.NodeLogArchive;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.disk.DiskWatch;
import dev.skein.replication.erasure.NodeEraser;
import dev.skein.replication.group.ClusterClock;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.group.ShardDirective;
import dev.skein.replication.group.ShardEnvironment;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.group.TransferPace;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.adapter.GroupSetup;
import dev.skein.replication.jraft.adapter.JRaftRuntime;
import dev.skein.replication.jraft.adapter.JRaftShardLog;
import dev.skein.replication.jraft.offline.ForcedLog;
import dev.skein.replication.jraft.storage.Tombstone;
import dev.skein.replication.nodelog.FsyncMode;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.ScrubResult;
import dev.skein.replication.nodelog.datadir.NodeStorage;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.index.IndexLimits;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.wire.Errors;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards on this node. Replicas start on the host thread as the control state says; reading the map is safe from anywhere.
 *
 * <p>A replica that the placement has moved away stays until its group can do without it: what a node sees as the group's members may be a change that has
 * not been committed yet, and dropping the log before it is could take the quorum of the old members. One that did not start is tried
 * again.
 */
final class ShardHost {

    private static final Logger LOG = LoggerFactory.getLogger(ShardHost.class);

    /** A policy, a hand-over or an election's end is acted on within this time. */
    private static final long TICK_MILLIS = 200;

    /** The steps of a change of voters follow each other within this time. */
    private static final long SWITCH_TICK_MILLIS = 40;

    /** A replica that did not start is tried again this often. */
    private static final int RETRY_TICKS = 50;

    /** What others acknowledged is looked at this often. */
    private static final int REMEMBER_TICKS = 5;

    /** Whether replicas that have moved away can be deleted is asked this often. */
    private static final int MOVED_TICKS = 15;

    private final ReplicationConfig config;
    private final NodeId self;
    private final String member;
    private final NodeStorage storage;
    private final JRaftRuntime runtime;
    private final NodeStore store;
    private final NodeThreads threads;
    private final DiskWatch disk;
    private final NodeEraser eraser;
    private final ShardEnvironment environment;
    private final PeerFitness fitness;
    private final LeaderChoice choice;
    private final DeletionConsent consent;
    private final ReplicaDeletion deletion;
    private final DeletedNamespaces deletedNamespaces;
    private final ShardMetrics shardMetrics;
    private final CatchUpRate catchUpRate;
    private final Backfiller backfiller;
    private final AcknowledgementMemory memory = new AcknowledgementMemory();
    private final Map<ShardId, HostedShard> shards = new ConcurrentSkipListMap<>();

    /** The same replicas by the names of their groups. */
    private final Map<String, HostedShard> groups = new ConcurrentSkipListMap<>();

    private volatile Optional<Balancer> balancer = Optional.empty();

    // Owned by the host thread.
    private volatile ShardPlan plan = ShardPlan.EMPTY;

    private volatile ControlState followed = ControlState.getDefaultInstance();

    /** The moves of shards that this node leads. */
    private final Map<ShardId, ShardMove> moves = new HashMap<>();

    /** Groups that a forced recovery has stopped. */
    private final Set<String> held = new HashSet<>();

    /** Replicas that did not start, until they are tried again. */
    private final Set<ShardId> notStarted = new HashSet<>();

    /** Replicas of which somebody is being asked whether they can be deleted; any thread. */
    private final Set<ShardId> asked = ConcurrentHashMap.newKeySet();

    private final VisitSchedule<HostedShard> visits = new VisitSchedule<>();
    private int ticks;

    ShardHost(
            ReplicationConfig config,
            JRaftRuntime runtime,
            NodeStore store,
            NodeThreads threads,
            NodeStorage storage,
            DiskWatch disk,
            NodeEraser eraser) {
        this.eraser = eraser;
        this.config = config;
        this.self = new NodeId(config.self().getNode());
        this.member = Members.text(self, storage.incarnation());
        this.storage = storage;
        this.runtime = runtime;
        this.store = store;
        this.threads = threads;
        this.disk = disk;
        this.fitness = new PeerFitness(self, runtime.links(), config.time());
        this.choice = new LeaderChoice(self, fitness);
        this.consent = new DeletionConsent(runtime.links());
        this.deletion = new ReplicaDeletion(config.dataDirectory().resolve("groups"), runtime.nodeLog(), store);
        this.deletedNamespaces = new DeletedNamespaces(config.dataDirectory(), runtime.nodeLog(), store);
        this.shardMetrics = new ShardMetrics(config.metrics());
        this.catchUpRate = new CatchUpRate(config.catchUpBytesPerSecond(), config.time());
        this.backfiller =
                new Backfiller(runtime.links(), threads.backfill, catchUpRate, disk, config.time(), config.metrics());
        config.metrics().gauge("shard.replicas_sleeping", () -> (Gauge<Long>) this::sleeping);
        config.metrics().gauge("catchup.entriesMissing", () -> (Gauge<Long>) this::entriesMissing);
        this.environment = new ShardEnvironment(
                self,
                config.time(),
                ClusterClock.of(config.time()),
                threads.linger,
                threads.snapshots,
                catchUpRate,
                new TransferPace(config.time().nanoTime()),
                ByteBudget.ofHeap(),
                config.snapshotEntries(),
                config.snapshotBytes(),
                disk,
                runtime.onStorageFailure());
        threads.repeat(TICK_MILLIS, TICK_MILLIS, "shard maintenance failed", this::look);
    }

    /** Kept up to date by this host's tick; for the host thread only. */
    LeaderChoice leaderChoice() {
        return choice;
    }

    Map<ShardId, HostedShard> shards() {
        return shards;
    }

    /** The replicas by the names of their groups. */
    Map<String, HostedShard> groups() {
        return groups;
    }

    /** A shard's replica, unless the given state, which may be ahead of the host thread, has deleted its namespace. */
    @Nullable
    HostedShard replica(ShardId shard, ControlState state) {
        if (!deletedNamespaces.arePending(state)) {
            return shards.get(shard);
        }
        return NamespaceLifecycle.find(state, shard.namespace())
                .map(namespace -> groups.get(GroupNames.of(shard, namespace.getGeneration())))
                .orElse(null);
    }

    /** Starts and stops replicas; on the host thread. */
    void follow(ControlState state) {
        if (deletedNamespaces.isOutdated(state) || state.getVersion() < followed.getVersion()) {
            return;
        }
        followed = state;
        ShardPlan before = plan;
        plan = new ShardPlan(state);
        startMissing();
        // Messages that are published before the policy could never be changed, so it does not wait for a tick.
        tickAll(shards.values().stream()
                .filter(hosted ->
                        plan.hasChanges(hosted.shard()) && !before.hasChanges(hosted.shard()) && hosted.isLeader())
                .toList());
    }

    /** Returns whether nothing is left of deleted namespaces. If something is, it is tried again later. */
    private boolean removeDeleted() {
        if (!deletedNamespaces.arePending(followed)) {
            return true;
        }
        try {
            groups.keySet().stream()
                    .filter(group -> DeletedNamespaces.isDeleted(followed, group))
                    .forEach(this::stop);
            deletedNamespaces.remove(followed);
            notStarted.clear();
            return true;
        } catch (IOException | RuntimeException failed) {
            LOG.error("the replicas of a deleted namespace could not be removed", failed);
            return false;
        }
    }

    /** Stops a group's replica, and starts none until {@link #release}. */
    void hold(String group) {
        held.add(group);
        stop(group);
    }

    void release() {
        held.clear();
        notStarted.clear();
        startMissing();
    }

    /** Stops every replica, and starts none again. */
    void retire() {
        followed = ControlState.newBuilder().setVersion(Long.MAX_VALUE).build();
        plan = ShardPlan.EMPTY;
        close();
    }

    /** Whether the node has a replica of the group on disk. */
    boolean isStored(String group) {
        return deletion.isHere(group);
    }

    private void stop(String group) {
        HostedShard hosted = groups.remove(group);
        if (hosted != null) {
            shards.remove(hosted.shard());
            moves.remove(hosted.shard());
            visits.remove(hosted);
            memory.keep(other -> !other.equals(group));
            hosted.close();
        }
    }

    private void startMissing() {
        if (!removeDeleted()) {
            return;
        }
        long beganNanos = config.time().nanoTime();
        int before = shards.size();
        plan.shards().forEach((shard, placed) -> {
            if (!shards.containsKey(shard) && !notStarted.contains(shard) && !held.contains(placed.group())) {
                start(shard, placed);
            }
        });
        if (shards.size() > before) {
            long millis = TimeUnit.NANOSECONDS.toMillis(config.time().nanoTime() - beganNanos);
            LOG.info("opened {} replicas in {} ms", shards.size() - before, millis);
        }
    }

    /**
     * Also a replica that is moving away: its group has it as a member until the new ones have everything, and may need its vote until
     * then.
     */
    private void start(ShardId shard, ShardPlan.Placed placed) {
        try {
            if (plan.isPlacedOn(placed, self.value()) || deletion.isHere(placed.group())) {
                HostedShard hosted = open(shard, placed);
                groups.put(placed.group(), hosted);
                shards.put(shard, hosted);
                visits.add(hosted, hosted.activity());
            }
        } catch (RuntimeException failed) {
            UnsupportedFormatException.in(failed).ifPresent(runtime.onStorageFailure());
            LOG.error("shard {}: replica not started", shard, failed);
            notStarted.add(shard);
        }
    }

    private HostedShard open(ShardId shard, ShardPlan.Placed placed) {
        String group = placed.group();
        // Before anything of an earlier replica is looked at.
        Optional<Tombstone> tombstone = deletion.replace(group);
        NodeLog nodeLog = runtime.nodeLog();
        GroupLog groupLog = nodeLog.group(group);
        new ForcedLog(deletion.directory(group), groupLog).complete();
        NodeLogArchive archive =
                new NodeLogArchive(groupLog, runtime, backfiller.of(groupLog, () -> plan.candidates(config.self())));
        ShardMachine machine = new ShardMachine(
                shard,
                store.of(shard),
                archive,
                environment.clock(),
                shardMetrics,
                new IndexFiles(shard, deletion.directory(group)));
        machine.indexer().configure(threads.index, IndexLimits.DEFAULT);
        machine.beforeFeatureLevel(storage::raiseFeatureLevel);
        HostedShard hosted = new HostedShard(shard, machine, archive, environment);
        eraser.add(hosted, machine, archive);
        JRaftShardLog log = JRaftShardLog.start(runtime, setup(shard, placed, tombstone), hosted.applier());
        archive.attach(log::recentEntry);
        hosted.attach(log);
        return hosted;
    }

    private GroupSetup setup(ShardId shard, ShardPlan.Placed placed, Optional<Tombstone> tombstone) {
        boolean born = placed.isBornWith(member) && tombstone.isEmpty();
        return new GroupSetup(
                placed.group(),
                deletion.directory(placed.group()),
                born ? placed.placement().getBirthVotersList() : List.of(),
                born ? placed.placement().getBirthLearnersList() : List.of(),
                GroupTiming.ofShard(config, () -> followed, shard),
                placed.syncsEveryAppend(),
                tombstone);
    }

    private long sleeping() {
        return shards.values().stream()
                .filter(hosted -> hosted.activity().isResting())
                .count();
    }

    private long entriesMissing() {
        return shards.values().stream()
                .mapToLong(hosted -> hosted.catchUpReport().entriesMissing())
                .sum();
    }

    /** Other nodes that may have a shard's entries. */
    List<NodeId> sources(ShardId shard) {
        return plan.sources(shard, self);
    }

    private void look() {
        ShardPlan present = plan;
        store.damage().ifPresent(this::renewStore);
        if (++ticks % RETRY_TICKS == 0) {
            notStarted.clear();
            startMissing();
        }
        List<NodeId> others = present.others(self);
        List<HostedShard> due = visits.due(
                List.of(
                        present,
                        fitness.observe(others),
                        fitness.isSelfSlow(),
                        fitness.stranded(),
                        disk.report().condition()),
                environment.clock().wallMillis());
        environment
                .transfers()
                .hurry(fitness.isSelfSlow() || !fitness.stranded().isEmpty());
        tickAll(due);
        for (HostedShard hosted : due) {
            if (ticks % REMEMBER_TICKS == 0 || hosted.activity().isResting()) {
                remember(hosted, others);
            }
        }
        if (!switching(due).isEmpty() && !threads.isClosing()) {
            for (long delay = SWITCH_TICK_MILLIS; delay < TICK_MILLIS; delay += SWITCH_TICK_MILLIS) {
                threads.host.schedule(() -> tickAll(switching(due)), delay, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** The replicas for which the normal tick would add to the pause of a move. */
    private List<HostedShard> switching(List<HostedShard> replicas) {
        return replicas.stream()
                .filter(hosted -> shards.get(hosted.shard()) == hosted)
                .filter(hosted -> hosted.awaitsSwitch() || isSwitching(hosted.shard()))
                .toList();
    }

    private boolean isSwitching(ShardId shard) {
        ShardMove move = moves.get(shard);
        return move != null && move.isSwitching();
    }

    private void tickAll(Collection<HostedShard> replicas) {
        ShardPlan present = plan;
        for (HostedShard hosted : replicas) {
            try {
                tick(present, hosted);
            } catch (RuntimeException failed) {
                LOG.error("shard {}: maintenance failed", hosted.shard(), failed);
            }
        }
    }

    private void tick(ShardPlan present, HostedShard hosted) {
        Optional<ShardPlan.Placed> placed = present.shard(hosted.shard());
        if (placed.isEmpty()) {
            return;
        }
        String group = placed.get().group();
        boolean away = !present.isPlacedOn(placed.get(), self.value());
        hosted.movedAway(away);
        if (away && ticks % MOVED_TICKS == 0 && !hosted.isLeader() && asked.add(hosted.shard())) {
            Set<NodeId> members = present.members(placed.get());
            threads.fetcher.execute(() -> deleteIfFree(group, hosted, members));
        }
        ShardDirective directive = directive(present, placed.get(), hosted);
        hosted.refuse(refusal(directive));
        hosted.tick(directive);
        FsyncMode fsync = placed.get().syncsEveryAppend() ? FsyncMode.ALWAYS : FsyncMode.INTERVAL;
        runtime.nodeLog().find(group).ifPresent(log -> log.fsync(fsync));
    }

    private ShardDirective directive(ShardPlan present, ShardPlan.Placed placed, HostedShard hosted) {
        boolean mayStay = disk.wantsLeadership();
        ShardDirective planned = present.directive(hosted.shard(), placed);
        Optional<ShardLog.Status> leadership = hosted.leadership();
        if (leadership.isEmpty() && mayStay) {
            // Without room, even a follower needs the choice: it decides how publishes are refused after an election.
            moves.remove(hosted.shard());
            return planned;
        }
        // The voters' order is the order of preference: home region first.
        List<String> preferred = placed.placement().getVotersList();
        Optional<NodeId> leader = choice.wanted(preferred, present.draining(), mayStay);
        boolean urgent = choice.isUrgent(preferred, present.draining(), mayStay);
        ShardDirective directive =
                new ShardDirective(planned.policy(), planned.voters(), planned.learners(), leader, urgent);
        MemberStage wanted = new MemberStage(directive.voters(), directive.learners());
        Optional<ShardLog.Status> moving = leadership.filter(
                status -> !wanted.hasSameMembers(new MemberStage(status.voters(), status.learners())));
        if (moving.isEmpty()) {
            moves.remove(hosted.shard());
            return directive;
        }
        long term = moving.get().term();
        ShardMove move = moves.compute(
                hosted.shard(),
                (shard, known) -> known != null && known.isFor(wanted, term)
                        ? known
                        : new ShardMove(self, placed.group(), runtime.links(), wanted, term));
        return move.next(
                directive,
                moving.get(),
                voters -> choice.wanted(voters, present.draining(), mayStay),
                config.time().nanoTime());
    }

    // Asks others, so not on the host thread.
    private void deleteIfFree(String group, HostedShard hosted, Set<NodeId> members) {
        try {
            consent.ask(group, members)
                    .ifPresent(without -> threads.host.execute(() -> delete(group, hosted, without)));
        } catch (RejectedExecutionException closing) {
            LOG.debug("shard {}: not deleted while the node stops", hosted.shard());
        } finally {
            asked.remove(hosted.shard());
        }
    }

    private void delete(String group, HostedShard hosted, ShardLog.Settled without) {
        ShardId shard = hosted.shard();
        boolean away = plan.shard(shard)
                .filter(placed -> !plan.isPlacedOn(placed, self.value()))
                .isPresent();
        if (!away || shards.get(shard) != hosted || !deletion.isLeftOver(group, without)) {
            return;
        }
        stop(group);
        // From now on nothing more arrives.
        if (!deletion.isLeftOver(group, without)) {
            startMissing();
            return;
        }
        try {
            deletion.delete(group, without);
            LOG.info("shard {} has moved to {}; deleting the local replica", shard, without.members());
        } catch (RuntimeException failed) {
            // It is tried again together with replicas that did not start.
            LOG.error("shard {}: the local replica could not be deleted", shard, failed);
        }
    }

    // All replicas share it, so all stop and start again, on an empty one.
    private void renewStore(String damage) {
        LOG.warn("the store is corrupt; rebuilding it from snapshots and log: {}", damage);
        close();
        try {
            store.renew();
        } catch (RuntimeException failed) {
            LOG.error("the store cannot be rebuilt; the node stops", failed);
            config.onFatal().accept("store: " + damage + "; it cannot be rebuilt: " + failed.getMessage());
            return;
        }
        startMissing();
    }

    /**
     * What leaders here have acknowledgements of from a node. Not of shards whose namespace syncs at intervals: there an acknowledgement
     * promises less.
     */
    List<AcknowledgedEntries> acknowledged(NodeId node) {
        Map<String, ShardLog.Acknowledged> remembered = memory.of(node);
        List<AcknowledgedEntries> known = new ArrayList<>();
        groups.forEach((group, hosted) -> {
            boolean synced = plan.shard(hosted.shard())
                    .map(ShardPlan.Placed::syncsEveryAppend)
                    .orElse(false);
            ShardLog.Acknowledged entries = remembered.get(group);
            if (synced && entries != null) {
                known.add(AcknowledgedEntries.newBuilder()
                        .setGroup(group)
                        .setTerm(entries.term())
                        .setIndex(entries.index())
                        .setCommittedIndex(hosted.report().committedIndex())
                        .setStorageIncarnation(entries.incarnation())
                        .build());
            }
        });
        return known;
    }

    private void remember(HostedShard hosted, List<NodeId> others) {
        Optional<ShardPlan.Placed> placed = plan.shard(hosted.shard());
        long now = config.time().nanoTime();
        for (NodeId node : others) {
            if (placed.isPresent() && runtime.links().isUp(node)) {
                hosted.acknowledged(node)
                        .ifPresent(entries -> memory.saw(node, placed.get().group(), entries, now));
            }
        }
    }

    /** Begins to compare the states of the replicas here with those of others. */
    void compareStates() {
        new StateComparer(
                        runtime.links(),
                        threads,
                        this::groups,
                        () -> plan.others(self),
                        config.time(),
                        config.metrics())
                .start();
        ClockPoller clocks = new ClockPoller(
                StateCheckService.clockReader(runtime.links()),
                () -> plan.others(self),
                environment.clock(),
                config.metrics());
        threads.repeat(0, ClockPoller.TICK_MILLIS, "could not read the clocks of the other nodes", clocks);
    }

    /** Starts this node's part in the balancer. */
    void startBalancer(ControlGroup control) {
        LocalLoad load = new LocalLoad(config, groups, runtime.links(), runtime.nodeLog(), disk);
        load.restsWhile(this::restingRevision);
        Balancer started = new Balancer(config, control, runtime.links(), load);
        started.start(threads.balance);
        balancer = Optional.of(started);
    }

    OptionalLong restingRevision() {
        return visits.restingRevision();
    }

    Optional<Balancer> balancer() {
        return balancer;
    }

    /** Size of the largest snapshot here. */
    long snapshotBytesMax() {
        return shards.values().stream()
                .mapToLong(HostedShard::snapshotBytes)
                .max()
                .orElse(0);
    }

    /** Reads the last snapshot of every replica again. */
    ScrubResult scrubSnapshots(LongConsumer pace) throws IOException {
        ScrubResult all = ScrubResult.NOTHING;
        for (Map.Entry<String, HostedShard> group : groups.entrySet()) {
            HostedShard hosted = group.getValue();
            all = all.plus(new SnapshotScrub(
                            group.getKey(),
                            deletion.directory(group.getKey()),
                            hosted.applier()::verifySnapshot,
                            hosted::snapshot)
                    .scrub(pace));
            all = all.plus(SnapshotScrub.indexFiles(
                    hosted.snapshotParts().orElseThrow().files(), pace));
        }
        return all;
    }

    /** A leader without room goes on until another voter has taken over, if one can, as long as there is some room left for that. */
    private Optional<Error> refusal(ShardDirective directive) {
        if (disk.hasRoom()) {
            return Optional.empty();
        }
        String text = "disk of " + self + ": " + disk.report().text();
        if (directive.leaderWanted().isEmpty()) {
            return Optional.of(Errors.of(Reason.REASON_DISK_FULL, text));
        }
        return disk.takesEntries() ? Optional.empty() : Optional.of(Errors.of(Reason.REASON_NO_LEADER, text));
    }

    /**
     * The disk stands still: no replica proposes any more, and all leaderships are handed to voters that can take them. May wait for
     * Raft's locks, so it runs on no thread that others need.
     */
    void giveUp() {
        ShardPlan present = plan;
        shards.values().forEach(HostedShard::suspend);
        shards.forEach((shard, hosted) -> present.shard(shard)
                .ifPresent(placed -> hosted.giveUp(present.heirs(placed, self).stream()
                        .filter(runtime.links()::mayLead)
                        .toList())));
    }

    /** Stops every replica. */
    void close() {
        groups.keySet().forEach(this::stop);
    }
}

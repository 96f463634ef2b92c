package dev.skein.replication.host;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.MembershipGrpc;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.PrepareFeatureLevelRequest;
import dev.skein.proto.replication.v1.ProposeRequest;
import dev.skein.proto.replication.v1.RaftLinkGrpc;
import dev.skein.replication.DiskReport;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ScrubReport;
import dev.skein.replication.control.ControlBirth;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.ControlVoters;
import dev.skein.replication.control.Fence;
import dev.skein.replication.control.KnownMembers;
import dev.skein.replication.control.LinkGuard;
import dev.skein.replication.disk.DiskWatch;
import dev.skein.replication.erasure.NodeEraser;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.jraft.GroupNames;
import dev.skein.replication.jraft.Members;
import dev.skein.replication.jraft.adapter.JRaftRuntime;
import dev.skein.replication.jraft.rpc.RaftLinks;
import dev.skein.replication.jraft.storage.NodeLogEntries;
import dev.skein.replication.jraft.storage.PeerRecords;
import dev.skein.replication.jraft.stream.LinkConfig;
import dev.skein.replication.jraft.stream.LinkEnvironment;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.ReclaimConditions;
import dev.skein.replication.nodelog.datadir.DiskProbe;
import dev.skein.replication.nodelog.datadir.NodeStorage;
import dev.skein.replication.nodelog.segmented.SegmentedNodeLog;
import dev.skein.replication.recovery.Survivor;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node whose storage is open: what {@link ReplicationNode} has between start and close. */
final class RunningNode {

    private static final Logger LOG = LoggerFactory.getLogger(RunningNode.class);

    private static final long PROPOSE_TIMEOUT_MILLIS = 3_000;

    private final ReplicationConfig config;
    private final NodeThreads threads;
    private final ControlBirth birth;
    private final KnownMembers members;
    private final NodeStorage storage;
    private final Fence fence;
    private final LinkGuard guard;
    private final Optional<String> quarantined;
    private final @Nullable SegmentedNodeLog nodeLog;
    private final @Nullable NodeStore store;

    private @Nullable DiskProbe probe;
    private volatile @Nullable DiskWatch disk;
    private volatile @Nullable RaftLinks links;
    private volatile @Nullable Scrubber scrubber;
    private @Nullable JRaftRuntime runtime;
    private volatile @Nullable NodeEraser eraser;
    private volatile @Nullable ShardHost shards;
    private volatile @Nullable Survivor survivor;

    private RunningNode(
            ReplicationConfig config,
            NodeThreads threads,
            ControlBirth birth,
            KnownMembers members,
            OpenStorage opened) {
        this.members = members;
        this.config = config;
        this.threads = threads;
        this.birth = birth;
        this.storage = opened.storage();
        this.fence = opened.fence();
        this.nodeLog = opened.nodeLog();
        this.store = opened.store();
        this.quarantined = opened.quarantined();
        this.guard = new LinkGuard(
                record(),
                fence,
                members,
                reason -> threads.mend.execute(
                        () -> new FatalStorage(storage, config).failed(new NodeLogDamagedException(reason))));
    }

    /** Opens the storage; a damaged one is marked and takes no part. */
    static RunningNode open(
            ReplicationConfig config,
            NodeThreads threads,
            ControlBirth birth,
            KnownMembers members,
            boolean fresh,
            BooleanSupplier stillWanted) {
        return new RunningNode(
                config, threads, birth, members, OpenStorage.open(config, birth, members, fresh, stillWanted));
    }

    Optional<String> quarantined() {
        return quarantined;
    }

    Fence fence() {
        return fence;
    }

    /** This node's part in forced recoveries, once its replicas run and unless it is fenced. */
    Optional<Survivor> survivor() {
        return Optional.ofNullable(survivor)
                .filter(local -> fence.ownExclusion().isEmpty());
    }

    /** This node as the control group should record it. */
    NodeRecord record() {
        return config.self().toBuilder()
                .setStorageIncarnation(storage.incarnation())
                .setStorageId(ByteString.copyFrom(storage.id().bytes()))
                .setConfigHash(config.configHash())
                .setFeatureLevel(OpenStorage.reportedLevel(config, storage))
                .build();
    }

    /** One step of {@link LevelUpgrade} on this node; may write to the disk. Returns this node's Raft identity. */
    String prepare(PrepareFeatureLevelRequest request) {
        int accepted = OpenStorage.reportedLevel(config, storage);
        if (Integer.compareUnsigned(request.getLevel(), accepted) > 0) {
            throw new ReplicationException(
                    Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                    Checks.text("level", Integer.toUnsignedString(request.getLevel()), "at most " + accepted));
        }
        if (request.getMark()) {
            storage.raiseFeatureLevel(request.getLevel());
        }
        return member();
    }

    private NodeId self() {
        return new NodeId(config.self().getNode());
    }

    private String member() {
        return Members.text(self(), storage.incarnation());
    }

    /** Whether this is a founding member's first storage and the control group's replica on it has promised nothing yet. */
    boolean isUntouchedFounder() {
        return nodeLog != null
                && storage.incarnation() == OpenStorage.FOUNDING_INCARNATION
                && new ControlPromises(controlDirectory(), nodeLog).none();
    }

    private Path controlDirectory() {
        return ControlReplica.directory(config);
    }

    void startLinks(LateLinkService service) {
        SegmentedNodeLog log = requireNonNull(nodeLog, "node log");
        FatalStorage fatal = new FatalStorage(storage, config);
        Scrubber scrub = new Scrubber(config, threads, log, fatal::failed);
        DiskWatch watch = watchDisk(log, fatal);
        RaftLinks started = new RaftLinks(
                LinkConfig.of(config.clusterId(), self(), (int) storage.incarnation()),
                new LinkEnvironment(
                        this::addressOf,
                        config.channels(),
                        config.eventLoop(),
                        new NodeLogEntries(log, scrub, fatal::failed),
                        config.metrics(),
                        config.time(),
                        config.random(),
                        watch));
        started.refuse(guard);
        started.start();
        service.open((RaftLinkGrpc.RaftLinkImplBase) started.services().get(0));
        links = started;
        scrubber = scrub;
        runtime = new JRaftRuntime(
                started.self(), log, started, threads.snapshots, fatal::failed, scrub, ConcurrentHashMap.newKeySet());
    }

    private DiskWatch watchDisk(SegmentedNodeLog log, FatalStorage fatal) {
        DiskProbe started = new DiskProbe(
                config.dataDirectory(),
                () -> log.activity().turns(),
                config.disk().freeBytesEnough(),
                config.time(),
                fatal::failed);
        started.start();
        probe = started;
        DiskWatch watch = new DiskWatch(
                config.self().getNode(),
                config.disk(),
                () -> log.activity().busySince(),
                started::busySince,
                started::freeBytes,
                config.time(),
                config.metrics());
        disk = watch;
        log.reclaimUnder(new ReclaimConditions(
                () -> storage.featureLevel() >= FeatureLevel.BOUNDED_STATE, () -> !watch.hasRoom()));
        return watch;
    }

    void startControl(ControlGroup group) {
        JRaftRuntime present = requireNonNull(runtime, "links");
        NodeEraser erasure = startEraser(group, present);
        group.useStorage(storage::raiseFeatureLevel, present.onStorageFailure());
        ControlReplica replica = new ControlReplica(config, birth, present, group, member());
        replica.start();
        members.applied(group.state());
        group.onState(members::applied);
        DiskWatch watch = requireNonNull(disk, "disk watch");
        ShardHost host =
                new ShardHost(config, present, requireNonNull(store, "store"), threads, storage, watch, erasure);
        shards = host;
        ControlTicker ticker = new ControlTicker(group, birth, present.links(), host.leaderChoice(), config);
        ticker.start(threads);
        host.compareStates();
        threads.repeat(1_000, 1_000, "forgetting removed nodes failed", () -> {
            members.expire();
            present.links().forgetUnless(node -> addressOf(node).isPresent());
        });
        host.startBalancer(group);
        startRecovery(replica, host, present);
        StoreUpkeep upkeep = new StoreUpkeep(
                requireNonNull(store, "store"),
                requireNonNull(nodeLog, "node log"),
                host::snapshotBytesMax,
                watch,
                config.time());
        threads.store.scheduleWithFixedDelay(upkeep, 1, 1, TimeUnit.SECONDS);
        requireNonNull(scrubber, "scrubber")
                .start(Map.of(
                        "terms and votes",
                        Scrubber.slots(present.votes()),
                        "store",
                        requireNonNull(store, "store"),
                        "control snapshot",
                        new SnapshotScrub(
                                GroupNames.CONTROL,
                                controlDirectory(),
                                group::verifySnapshot,
                                () -> group.log().orElseThrow().snapshot()),
                        "snapshots",
                        host::scrubSnapshots));
        FatalStorage fatal = new FatalStorage(storage, config);
        watch.start(
                () -> {
                    host.giveUp();
                    ticker.giveUp();
                },
                reason -> fatal.failed(new IOException(reason)));
    }

    void starting(boolean on) {
        JRaftRuntime present = runtime;
        if (present != null) {
            present.links().starting(on);
        }
    }

    private NodeEraser startEraser(ControlGroup group, JRaftRuntime present) {
        NodeEraser started = new NodeEraser(
                config,
                storage,
                requireNonNull(nodeLog, "node log"),
                requireNonNull(disk, "disk watch"),
                group,
                requireNonNull(store, "store").rewrites());
        requireNonNull(scrubber, "scrubber").ask(started.redacting(new PeerRecords(present.links(), this::sources)));
        started.start();
        eraser = started;
        return started;
    }

    Optional<NodeEraser> eraser() {
        return Optional.ofNullable(eraser);
    }

    private void startRecovery(ControlReplica replica, ShardHost host, JRaftRuntime present) {
        HostedGroups groups = new HostedGroups(replica, host, requireNonNull(store, "store"), fence);
        Survivor local = new Survivor(config, present.nodeLog(), fence, groups);
        threads.repeat(1_000, 1_000, "replicas that a recovery had stopped did not start", local::expire);
        survivor = local;
        new FenceWatch(config, replica.group(), present.links(), fence, members, threads, reason -> {
                    config.onFatal().accept(reason);
                    host.retire();
                    replica.stop();
                })
                .start(record().getStorageId(), guard);
    }

    private List<String> controlVoters() {
        return ControlVoters.of(members.state(), birth);
    }

    private List<NodeId> sources(String group) {
        ShardHost host = shards;
        if (group.equals(GroupNames.CONTROL)) {
            return controlVoters().stream()
                    .map(NodeId::new)
                    .filter(voter -> !voter.equals(self()))
                    .toList();
        }
        return host == null ? List.of() : host.sources(GroupNames.shardOf(group));
    }

    ScrubReport scrubbed() {
        Scrubber present = scrubber;
        return present == null ? ScrubReport.NONE : present.report();
    }

    DiskReport diskReport() {
        DiskWatch watch = disk;
        return watch == null ? DiskReport.WELL : watch.report();
    }

    Optional<ShardHost> shards() {
        return Optional.ofNullable(shards);
    }

    List<String> unheard() {
        RaftLinks present = links;
        return present == null ? List.of() : present.unheard();
    }

    boolean hears(NodeId node) {
        RaftLinks present = links;
        return present != null && present.isUp(node);
    }

    Optional<String> addressOf(NodeId node) {
        return members.addressOf(node.value());
    }

    /** Where the other voters of the control group are. */
    List<String> otherVoterAddresses() {
        return controlVoters().stream()
                .filter(voter -> !voter.equals(config.self().getNode()))
                .flatMap(voter -> addressOf(new NodeId(voter)).stream())
                .toList();
    }

    /** Proposes at one address after the other until the command is taken; blocks. */
    void proposeElsewhere(List<String> addresses, ControlCommand command) {
        for (String address : addresses) {
            if (proposeAt(address, command)) {
                return;
            }
        }
    }

    private boolean proposeAt(String address, ControlCommand command) {
        ManagedChannel channel = config.channels().apply(address);
        try {
            MembershipGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(PROPOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .propose(ProposeRequest.newBuilder().setCommand(command).build());
            return true;
        } catch (StatusRuntimeException failed) {
            LOG.debug("proposing {} at {}: {}", command.getCommandCase(), address, failed.getMessage());
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    void close(ControlGroup group) {
        ShardHost host = shards;
        if (host != null) {
            host.close();
        }
        group.log().ifPresent(ShardLog::close);
        OpenStorage.closeAll(eraser, disk, probe, links, nodeLog, store, storage);
    }
}

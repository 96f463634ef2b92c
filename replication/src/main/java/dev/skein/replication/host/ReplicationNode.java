package dev.skein.replication.host;

import static dev.skein.replication.group.ShardLog.Status.nodes;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.AcknowledgedEntries;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeAddress;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.PrepareFeatureLevelRequest;
import dev.skein.proto.replication.v1.RegisterNode;
import dev.skein.proto.replication.v1.SetDraining;
import dev.skein.proto.replication.v1.SurvivorReport;
import dev.skein.replication.Balancing;
import dev.skein.replication.DiskReport;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.Replication;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ScrubReport;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.balance.NodeLoadService;
import dev.skein.replication.control.ControlBirth;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.ControlMachine;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.KnownMembers;
import dev.skein.replication.control.MembershipService;
import dev.skein.replication.control.ReplicaBudget;
import dev.skein.replication.control.RequiredAccess;
import dev.skein.replication.erasure.NodeEraser;
import dev.skein.replication.erasure.NodeErasureService;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.recovery.Coordinator;
import dev.skein.replication.recovery.SurvivorService;
import io.grpc.BindableService;
import java.nio.file.Files;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replication, put together. Made first, so that its services can be offered; then started, which needs other nodes to
 * be reachable when the node's storage is new.
 */
public final class ReplicationNode implements Replication {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicationNode.class);

    // Multiples of the host thread's tick, so that they share its wake-ups.
    private static final long REGISTER_PAUSE_MILLIS = 200;
    private static final long UPGRADE_PAUSE_MILLIS = 400;
    private static final long FIRST_LEADER_PAUSE_MILLIS = 50;

    private final ReplicationConfig config;
    private final NodeThreads threads;
    private final ControlBirth birth;
    private final ControlGroup control;
    private final KnownMembers members;
    private final LateLinkService linkService = new LateLinkService();
    private final SurvivorService survivorService;
    private final AtomicBoolean recovering = new AtomicBoolean();
    private final boolean fresh;

    private volatile @Nullable RunningNode running;
    private volatile Optional<String> quarantined = Optional.empty();
    private volatile boolean controlRuns;
    private volatile boolean draining;
    private volatile boolean starting;
    private volatile boolean closed;

    // Owned by the host thread.
    private boolean toldRemoved;

    /** A command of this node's own is on its way to another node; the next waits for the next look. */
    private final AtomicBoolean sending = new AtomicBoolean();

    public ReplicationNode(ReplicationConfig config) {
        this.config = config;
        this.threads = new NodeThreads(config.self().getNode());
        this.birth = ControlBirth.of(config.clusterId(), config.founders(), config.regionOrder());
        this.control = new ControlGroup(new ControlMachine(birth.state(), config.regionOrder()), threads.host);
        this.members = new KnownMembers(birth.state(), config.time(), this::isLinked);
        this.survivorService =
                new SurvivorService(() -> Optional.ofNullable(running).flatMap(RunningNode::survivor), threads.host);
        this.fresh = !Files.exists(config.dataDirectory().resolve("identity"));
    }

    /**
     * Opens the storage, takes this node's place in the cluster and starts its replicas. Blocks until the node knows its identity;
     * with new storage that takes a majority of the founding voters.
     *
     * @throws dev.skein.replication.nodelog.StorageRefusedException when the data directory isn't this node's
     * @throws ReplicationException CLUSTER_MISMATCH, DUPLICATE_NODE, or INVALID_ARGUMENT without required access control
     */
    public void start() {
        RunningNode opened = RunningNode.open(config, threads, birth, members, fresh, () -> !closed);
        quarantined = opened.quarantined();
        running = opened;
        checkAccess(members.state());
        if (quarantined.isPresent()) {
            LOG.error("this node is quarantined and neither votes nor serves: {}", quarantined.get());
            return;
        }
        opened.startLinks(linkService);
        opened.starting(starting);
        opened.startControl(control);
        controlRuns = true;
        checkAccess(control.loggedRevocations().addTo(control.state()));
        control.onState(opened.shards().orElseThrow()::follow);
        threads.repeat(0, REGISTER_PAUSE_MILLIS, "registering this node failed", this::registerIfNeeded);
        threads.host.execute(this::registerAtFirstLeader);
        registerGauges(opened);
        LevelUpgrade upgrade = new LevelUpgrade(config, control, opened, threads.joiner);
        control.onState(state -> upgrade.look());
        threads.repeat(0, UPGRADE_PAUSE_MILLIS, "checking the feature level failed", upgrade::look);
    }

    /** Runs before the node registers, which would replace the record of its earlier access control. */
    private void checkAccess(ControlState known) {
        RequiredAccess.problemStarting(
                        known, config.self().getNode(), config.self().getAccess())
                .ifPresent(problem -> {
                    throw new ReplicationException(Reason.REASON_INVALID_ARGUMENT, problem);
                });
    }

    /** A new cluster's first namespace waits for the feature level, and that waits for every node's report. */
    private void registerAtFirstLeader() {
        if (control.state().getVersion() > 0 || control.leader().isPresent()) {
            registerIfNeeded();
        } else if (!closed) {
            threads.host.schedule(this::registerAtFirstLeader, FIRST_LEADER_PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void registerGauges(RunningNode node) {
        MetricRegistry metrics = config.metrics();
        metrics.registerGauge("feature_level.cluster", () -> FeatureGate.level(control.state()));
        metrics.registerGauge("feature_level.node", () -> node.record().getFeatureLevel());
        metrics.registerGauge("control.state_bytes", () -> control.state().getSerializedSize());
        metrics.registerGauge("control.replicas_max", () -> ReplicaBudget.of(config.self()));
    }

    private CompletableFuture<String> prepare(PrepareFeatureLevelRequest request) {
        RunningNode node = running;
        return node != null && controlRuns && !closed
                ? CompletableFuture.supplyAsync(() -> node.prepare(request), threads.joiner)
                : CompletableFuture.failedFuture(new ReplicationException(
                        Reason.REASON_STARTING, config.self().getNode() + " is starting"));
    }

    // The control state must know this node's storage and addresses; whoever leads the control group takes the command.
    private void registerIfNeeded() {
        RunningNode node = running;
        if (closed || node == null || node.fence().ownExclusion().isPresent()) {
            return;
        }
        NodeRecord wanted = node.record();
        Optional<NodeRecord> known = control.state().getNodesList().stream()
                .filter(record -> record.getNode().equals(wanted.getNode()))
                .findFirst();
        boolean drainKnown = control.state().getDrainingList().contains(wanted.getNode());
        if (isRemoved()) {
            if (!toldRemoved) {
                toldRemoved = true;
                LOG.warn(
                        "{} was removed from the cluster: stop this process; it can join again with"
                                + " an empty data directory",
                        wanted.getNode());
            }
            return;
        }
        if (known.isEmpty() || !known.get().equals(wanted)) {
            send(config.command()
                    .setRegisterNode(RegisterNode.newBuilder().setNode(wanted))
                    .build());
        } else if (drainKnown != draining) {
            send(config.command()
                    .setSetDraining(
                            SetDraining.newBuilder().setNode(wanted.getNode()).setDraining(draining))
                    .build());
        }
    }

    private void send(ControlCommand command) {
        RunningNode node = running;
        if (control.leads()) {
            control.propose(command).exceptionally(refused -> {
                LOG.info("a control command of this node was rejected: {}", refused.getMessage());
                return 0L;
            });
        } else if (node != null && sending.compareAndSet(false, true)) {
            threads.joiner.execute(() -> {
                try {
                    node.proposeElsewhere(leaderOrVoters(node), command);
                } finally {
                    sending.set(false);
                }
            });
        }
    }

    // A node that moved to another address hears of no leader until somebody has registered it there: it asks every
    // voter.
    private List<String> leaderOrVoters(RunningNode node) {
        return control.leader().flatMap(node::addressOf).map(List::of).orElseGet(node::otherVoterAddresses);
    }

    // -------------------------------------------------------------------------------------------------------
    // Replication

    @Override
    public ControlState control() {
        return control.state();
    }

    @Override
    public void onControl(Consumer<ControlState> listener) {
        control.onState(listener);
    }

    @Override
    public void onCredentials(Consumer<ControlState> listener) {
        control.onState(state -> listener.accept(control.loggedRevocations().addTo(state)));
    }

    @Override
    public boolean isBehindLog(ControlState state) {
        return control.loggedRevocations().areAheadOf(state);
    }

    @Override
    public ReplicaReport controlReport() {
        ShardLog.Status status = control.log().map(ShardLog::status).orElse(ShardLog.Status.starting(control.leader()));
        return new ReplicaReport(
                new ShardId("control", 0),
                control.failure().isPresent() ? ReplicaRole.FENCED : status.role(),
                status.term(),
                control.leader(),
                status.firstIndex(),
                status.lastIndex(),
                status.committedIndex(),
                control.state().getVersion(),
                control.state().getVersion(),
                nodes(status.voters()),
                nodes(status.learners()),
                control.failure(),
                0,
                0);
    }

    @Override
    public Optional<NodeId> controlLeader() {
        return control.leader();
    }

    @Override
    public CompletableFuture<Long> proposeControl(ControlCommand command) {
        return controlRuns
                ? control.propose(command)
                : CompletableFuture.failedFuture(new ReplicationException(
                        Reason.REASON_STARTING, config.self().getNode() + " is starting"));
    }

    @Override
    public CompletableFuture<RecoverResponse> recover(RecoverRequest request) {
        if (!recovering.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(
                    new ReplicationException(Reason.REASON_RECOVERY_REFUSED, "another recovery is running"));
        }
        return survivorService
                .describe()
                .thenApplyAsync(own -> coordinate(own, request), threads.recovery)
                .whenComplete((response, failure) -> recovering.set(false));
    }

    private RecoverResponse coordinate(SurvivorReport own, RecoverRequest request) {
        try {
            return Coordinator.run(config, birth, own, request);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new ReplicationException(Reason.REASON_RECOVERY_REFUSED, "the node stops; run the recovery again");
        }
    }

    @Override
    public Optional<ShardReplica> replica(ShardId shard) {
        return host().map(host -> host.replica(shard, control.state()));
    }

    @Override
    public List<ShardReplica> replicas() {
        return List.copyOf(hosted());
    }

    @Override
    public List<BindableService> services() {
        return List.of(
                new MembershipService(
                        new MembershipService.Self(
                                config.self().getNode(),
                                config.clusterId(),
                                config.configHash(),
                                () -> Optional.ofNullable(running).map(RunningNode::fence),
                                this::address,
                                members),
                        () -> controlRuns ? Optional.of(control) : Optional.empty(),
                        this::vouches,
                        this::linked,
                        this::acknowledged,
                        this::prepare),
                linkService,
                new NodeLoadService(() -> host().flatMap(ShardHost::balancer)),
                survivorService,
                new NodeErasureService(this::eraser, this::quarantined),
                new StateCheckService(() -> host().map(ShardHost::groups).orElse(Map.of()), config.time()));
    }

    private List<AcknowledgedEntries> acknowledged(NodeId node) {
        return host().map(host -> host.acknowledged(node)).orElse(List.of());
    }

    @Override
    public OptionalLong restingRevision() {
        return host().map(ShardHost::restingRevision).orElse(OptionalLong.empty());
    }

    private Collection<HostedShard> hosted() {
        return host().map(host -> host.shards().values()).orElse(List.of());
    }

    Optional<NodeEraser> eraser() {
        return Optional.ofNullable(running).flatMap(RunningNode::eraser);
    }

    private Optional<ShardHost> host() {
        return Optional.ofNullable(running).flatMap(RunningNode::shards);
    }

    // Before the storage is open, a new one has no past; once it is open, the storage itself says whether it has one.
    private boolean vouches() {
        RunningNode present = running;
        return present == null ? fresh : present.isUntouchedFounder();
    }

    private Optional<NodeAddress> address() {
        return Optional.ofNullable(running)
                .map(RunningNode::record)
                .map(self -> NodeAddress.newBuilder()
                        .setNode(self.getNode())
                        .setStorageId(self.getStorageId())
                        .setPeerAddress(self.getPeerAddress())
                        .build());
    }

    private boolean isLinked(String node) {
        RunningNode present = running;
        return present != null && members.addressOf(node).isPresent() && present.hears(new NodeId(node));
    }

    // A live link is proof that another process uses the name now.
    private Optional<NodeRecord> linked(String node) {
        if (!isLinked(node)) {
            return Optional.empty();
        }
        return members.state().getNodesList().stream()
                .filter(record -> record.getNode().equals(node))
                .findFirst();
    }

    @Override
    public Optional<Balancing> balancing() {
        return host().flatMap(ShardHost::balancer);
    }

    @Override
    public void starting(boolean on) {
        starting = on;
        RunningNode node = running;
        if (node != null) {
            node.starting(on);
        }
    }

    @Override
    public boolean hasRestarted() {
        return !fresh;
    }

    @Override
    public void drain(boolean on) {
        draining = on;
    }

    @Override
    public int leaderships() {
        return (int) hosted().stream().filter(HostedShard::isLeader).count();
    }

    @Override
    public boolean isRemoved() {
        RunningNode node = running;
        // A state that is older than the storage may not know it yet.
        return node != null
                && members.state().getVersion() >= node.fence().incarnation()
                && members.state().getNodesList().stream()
                        .noneMatch(each -> each.getNode().equals(config.self().getNode()));
    }

    @Override
    public Optional<String> quarantined() {
        return quarantined;
    }

    @Override
    public ScrubReport scrubbed() {
        RunningNode node = running;
        return node == null ? ScrubReport.NONE : node.scrubbed();
    }

    @Override
    public List<String> unheard() {
        RunningNode node = running;
        return node == null ? List.of() : node.unheard();
    }

    @Override
    public DiskReport disk() {
        RunningNode node = running;
        return node == null ? DiskReport.WELL : node.diskReport();
    }

    @Override
    public void close() {
        closed = true;
        threads.stopHost();
        RunningNode node = running;
        if (node != null) {
            node.close(control);
        }
        threads.close();
    }
}

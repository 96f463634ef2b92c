package dev.skein.replication.control;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.replication.group.CheckedFile;
import dev.skein.replication.group.GroupMachine;
import dev.skein.replication.group.Proposal;
import dev.skein.replication.group.ShardLog;
import dev.skein.replication.plan.Conditions;
import dev.skein.wire.Errors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's replica of the control group. The machine is owned by the group's apply thread; listeners are called on the given
 * executor, which must be serial, with each newer state.
 */
public final class ControlGroup implements GroupMachine {

    private static final Logger LOG = LoggerFactory.getLogger(ControlGroup.class);

    private static final String SNAPSHOT_FILE = "state";

    /** The fewest commands between regular snapshots. */
    private static final int SNAPSHOT_COMMANDS = 1_000;

    /** A large revocation table makes regular snapshots rarer, so that they write this much of it per command. */
    private static final int TABLE_BYTES_PER_COMMAND = 1 << 10;

    /** Likewise for the snapshots that follow changes of the topology. */
    private static final int TABLE_BYTES_PER_SECOND = 2 << 20;

    private final ControlMachine machine;
    private final Executor listenerExecutor;
    private final List<Consumer<ControlState>> listeners = new ArrayList<>();
    private final LoggedRevocations loggedRevocations;

    private volatile @Nullable ShardLog log;
    private volatile long leadingTerm;
    /** One for each term as leader, so that no command is planned in one term and appended in another. */
    private volatile @Nullable CommandPlanner planner;

    private volatile Optional<NodeId> leader = Optional.empty();
    private volatile Optional<String> failure = Optional.empty();
    private volatile Supplier<Conditions> conditions = () -> Conditions.NONE;
    private volatile long topologyVersion;
    private volatile long snapshotVersion;
    private int commandsSinceSnapshot;
    private boolean snapshotNeeded;
    /** Owned by the caller of {@link #snapshotTopology}. */
    private int topologyPauseSeconds;

    /** Owned by the listeners' thread. */
    private ControlState told;

    private BiConsumer<Long, Long> applied = (index, term) -> {};
    private IntConsumer markLevel = level -> {};
    private Consumer<Throwable> stopNode = failure -> {};

    public ControlGroup(ControlMachine machine, Executor listenerExecutor) {
        this.machine = machine;
        this.told = machine.state();
        this.loggedRevocations = new LoggedRevocations(machine.regionOrder());
        this.listenerExecutor = listenerExecutor;
    }

    /** Told of each batch that was applied, by its last index and term; on the apply thread. Set before the group starts. */
    public void whenApplied(BiConsumer<Long, Long> listener) {
        applied = listener;
    }

    /**
     * Connects the group to the node's storage. Set before the group starts.
     *
     * @param markLevel durably records the feature level; called on the apply thread before listeners learn of it
     * @param stopNode told of a format of a later release, or that the level could not be recorded
     */
    public void useStorage(IntConsumer markLevel, Consumer<Throwable> stopNode) {
        this.markLevel = markLevel;
        this.stopNode = stopNode;
    }

    @Override
    public void verifySnapshot(Path directory) throws IOException {
        CheckedFile.verify(directory.resolve(SNAPSHOT_FILE));
    }

    /** Sets where the planning of commands learns which nodes are alive and how full they are. */
    public void planWith(Supplier<Conditions> observed) {
        conditions = observed;
    }

    /** Connects the group to its log, once both exist. */
    public void attach(ShardLog started) {
        log = started;
    }

    /** Stops the replica and keeps its state. Another log may be attached afterwards. */
    public void stop() {
        log().ifPresent(ShardLog::close);
        leaderStopped();
        leader = Optional.empty();
    }

    /** The log, once attached. */
    public Optional<ShardLog> log() {
        return Optional.ofNullable(log);
    }

    /** The state as this node knows it. */
    public ControlState state() {
        return machine.state();
    }

    public LoggedRevocations loggedRevocations() {
        return loggedRevocations;
    }

    /** The group's leader as this node knows it. */
    public Optional<NodeId> leader() {
        return leader;
    }

    /** Whether this node leads the group. */
    public boolean leads() {
        return leadingTerm != 0;
    }

    /** Why the replica stopped, if it did. */
    public Optional<String> failure() {
        return failure;
    }

    /** Registers a listener and tells it the present state. */
    public void onState(Consumer<ControlState> listener) {
        listenerExecutor.execute(() -> {
            listeners.add(listener);
            tell(listener, machine.state());
        });
    }

    /**
     * Proposes a command.
     *
     * @return the state's version after it; fails with {@link ReplicationException}
     */
    public CompletableFuture<Long> propose(ControlCommand command) {
        CommandPlanner present = planner;
        if (present != null
                && command.hasRemoveNode()
                && votes(command.getRemoveNode().getNode())) {
            return CompletableFuture.failedFuture(new ReplicationException(
                    Reason.REASON_UNSAFE_CHANGE,
                    Checks.text(
                            "node",
                            command.getRemoveNode().getNode(),
                            "a node that does not vote in the control group")));
        }
        return present == null
                ? CompletableFuture.failedFuture(new ReplicationException(notLeader()))
                : present.propose(command);
    }

    private boolean votes(String node) {
        return log().stream()
                .flatMap(attached -> ShardLog.Status.nodes(attached.status().voters()).stream())
                .anyMatch(voter -> voter.value().equals(node));
    }

    private CompletableFuture<Long> append(ControlCommand command, long term) {
        ShardLog target = log;
        if (target == null || term != leadingTerm) {
            return CompletableFuture.failedFuture(new ReplicationException(notLeader()));
        }
        PendingCommand pending = new PendingCommand();
        target.propose(command.toByteString().asReadOnlyByteBuffer(), term, pending);
        return pending.version;
    }

    private Error notLeader() {
        return leader.map(node -> Errors.of(
                        Reason.REASON_NOT_LEADER,
                        "the control group is led by " + node,
                        Map.of("leader", node.value())))
                .orElseGet(() -> Errors.of(Reason.REASON_NO_LEADER, "the control group has no leader"));
    }

    // ------------------------------------------------------------------------------------------------------ apply
    // thread

    @Override
    public void apply(CommittedEntries entries) {
        long index = 0;
        long term = 0;
        while (entries.next()) {
            index = entries.index();
            term = entries.term();
            // A replica that a recovery has restarted keeps its state, and is given applied entries again.
            if (index > machine.state().getVersion()) {
                applyOne(index, entries.data(), entries.proposal());
            }
        }
        stateChanged();
        applied.accept(index, term);
        ShardLog attached = log;
        if (attached != null && index > 0) {
            attached.pushCommit(index, term);
            snapshotIfDue(attached);
        }
    }

    private void applyOne(long index, ByteString data, @Nullable Proposal proposal) {
        ControlCommand command = ControlMachine.decode(data)
                .orElseThrow(() -> new IllegalStateException("control entry " + index + " is no command"));
        commandsSinceSnapshot += Math.max(1, command.getImportRevocations().getRevocationsCount());
        snapshotNeeded |= isNeededAtStart(command);
        change(() -> {
            Error refusal = machine.apply(index, command);
            if (proposal instanceof PendingCommand pending) {
                pending.applied(index, refusal);
            }
            if (refusal == null && changesTopology(command)) {
                topologyVersion = index;
            }
        });
    }

    /**
     * Whether a command must be in the snapshot, which is all that a starting node knows until a leader is elected: the
     * voters that a recovery chose, and where they listen, are not in the configuration file.
     */
    private static boolean isNeededAtStart(ControlCommand command) {
        return command.hasRemoveLostNodes() || command.hasDeleteNamespace();
    }

    private static boolean changesTopology(ControlCommand command) {
        return command.hasRegisterNode()
                || command.hasRemoveNode()
                || command.hasSetControlVoters()
                || command.hasRaiseFeatureLevel()
                || command.hasCreateNamespace()
                || command.hasAlterNamespace()
                || command.hasMoveReplicas()
                || command.hasMoveShards();
    }

    /**
     * Starts a snapshot if members or placements have changed since the last one, so that a restarted node knows its
     * peers and opens its replicas before this group has a leader. Called once a second, which combines many changes
     * and repeats a snapshot that failed.
     */
    public void snapshotTopology() {
        ShardLog attached = log;
        if (topologyPauseSeconds > 0) {
            topologyPauseSeconds--;
        } else if (attached != null && failure.isEmpty() && snapshotVersion < topologyVersion) {
            topologyPauseSeconds = tableBytes() / TABLE_BYTES_PER_SECOND;
            attached.snapshot().exceptionally(failed -> {
                LOG.debug("control group: snapshot postponed: {}", failed.getMessage());
                return null;
            });
        }
    }

    /** Repeats the last state if a leader has replaced commands that it was told with. Called once a second. */
    public void dropReplacedCommands() {
        if (loggedRevocations.dropReplaced()) {
            listenerExecutor.execute(() -> listeners.forEach(listener -> tell(listener, told)));
        }
    }

    private void change(Runnable change) {
        try {
            change.run();
            markLevel.accept(machine.state().getFeatureLevel());
        } catch (UnsupportedFormatException | UncheckedIOException fatal) {
            stopNode.accept(fatal);
            throw fatal;
        }
    }

    /** Cheap, because each page remembers its size. */
    private int tableBytes() {
        return machine.state().getRevocations().getSerializedSize();
    }

    private void snapshotIfDue(ShardLog attached) {
        if (snapshotNeeded
                || commandsSinceSnapshot >= Math.max(SNAPSHOT_COMMANDS, tableBytes() / TABLE_BYTES_PER_COMMAND)) {
            snapshotNeeded = false;
            commandsSinceSnapshot = 0;
            attached.snapshot().exceptionally(failed -> {
                LOG.warn("control group: snapshot failed: {}", failed.getMessage());
                return null;
            });
        }
    }

    private void stateChanged() {
        ControlState state = machine.state();
        try {
            listenerExecutor.execute(() -> {
                told = state;
                listeners.forEach(listener -> tell(listener, state));
            });
        } catch (RejectedExecutionException closing) {
            LOG.debug("control state {} ignored: the node is stopping", state.getVersion());
        }
    }

    private static void tell(Consumer<ControlState> listener, ControlState state) {
        try {
            listener.accept(state);
        } catch (RuntimeException defect) {
            LOG.error("listener of the control state failed at version {}", state.getVersion(), defect);
        }
    }

    @Override
    public void leaderStarted(long term) {
        leadingTerm = term;
        planner = new CommandPlanner(machine, command -> append(command, term), () -> conditions.get());
    }

    @Override
    public void leaderStopped() {
        leadingTerm = 0;
        planner = null;
    }

    @Override
    public void leaderKnown(Optional<NodeId> node) {
        leader = node;
    }

    @Override
    public SnapshotWrite captureSnapshot() {
        ControlState state = machine.state();
        return directory -> {
            CheckedFile.write(directory.resolve(SNAPSHOT_FILE), state::writeTo);
            snapshotVersion = state.getVersion();
        };
    }

    @Override
    public void loadSnapshot(Path directory, long index, long term) throws IOException {
        ControlState snapshot = CheckedFile.read(directory.resolve(SNAPSHOT_FILE), ControlState.parser());
        snapshotVersion = snapshot.getVersion();
        if (snapshot.getVersion() >= machine.state().getVersion()) {
            change(() -> machine.load(snapshot));
        }
        stateChanged();
    }

    @Override
    public void failed(String reason) {
        leadingTerm = 0;
        planner = null;
        failure = Optional.of(reason);
        LOG.error("control group stopped on this node: {}", reason);
    }

    private static final class PendingCommand implements Proposal {

        private final CompletableFuture<Long> version = new CompletableFuture<>();

        void applied(long index, @Nullable Error refusal) {
            if (refusal == null) {
                version.completeAsync(() -> index);
            } else {
                failed(refusal);
            }
        }

        @Override
        public void failed(Error error) {
            CompletableFuture.runAsync(() -> version.completeExceptionally(new ReplicationException(error)));
        }
    }
}

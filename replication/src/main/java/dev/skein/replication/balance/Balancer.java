package dev.skein.replication.balance;

import dev.skein.proto.admin.v1.BalancerSettings;
import dev.skein.proto.admin.v1.BalancerState;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LoadReport;
import dev.skein.proto.replication.v1.MoveShards;
import dev.skein.proto.replication.v1.ReportLoadRequest;
import dev.skein.replication.Balancing;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.ReplicationConfig;
import dev.skein.replication.control.ControlGroup;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.jraft.rpc.RaftLinks;
import dev.skein.replication.plan.Move;
import dev.skein.replication.plan.Planner;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs on every storage node, and moves replicas while its node leads the control group. It proposes a command only to
 * start moves, so an idle balancer adds nothing to the log.
 */
public final class Balancer implements Balancing {

    private static final Logger LOG = LoggerFactory.getLogger(Balancer.class);

    private static final long ROUND_MILLIS = 1_000;

    /** A round costs a report of every replica. Balanced and idle, the cluster gets one round of this many. */
    private static final int IDLE_ROUNDS = 5;

    private static final long PROPOSE_TIMEOUT_MILLIS = 3_000;

    /** An older status is from a leader that has lost its office or its link to this node. */
    private static final long STATUS_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private record Received(BalancerStatus status, long nanos) {}

    private final ReplicationConfig config;
    private final ControlGroup control;
    private final LocalLoad local;
    private final LoadPoll poll;
    private final BalancerMetrics metrics;

    /** Null unless this node leads the control group. Owned by the balance thread. */
    private @Nullable MoveSchedule schedule;

    private long roundVersion;
    private int roundsSkipped;

    private volatile BalancerStatus own = BalancerStatus.getDefaultInstance();
    private volatile @Nullable Received received;

    /** What new and altered namespaces are placed by; unknown unless this node leads the control group. */
    private volatile ClusterLoad lastLoad = ClusterLoad.UNKNOWN;

    public Balancer(ReplicationConfig config, ControlGroup control, RaftLinks links, LocalLoad local) {
        this.config = config;
        this.control = control;
        this.local = local;
        this.poll = new LoadPoll(config.self().getNode(), local, links);
        this.metrics = new BalancerMetrics(config.metrics(), () -> own);
    }

    /** @param thread a single thread, which may block for the disk and the network */
    public void start(ScheduledExecutorService thread) {
        control.planWith(() -> PlannerInput.of(lastLoad, Set.of()));
        thread.scheduleWithFixedDelay(this::tick, 0, ROUND_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            ControlState state = control.state();
            local.observe(state, recent() != null);
            if (control.leads() && FeatureGate.serves(state)) {
                if (isRoundDue(state)) {
                    lead(state);
                }
            } else {
                schedule = null;
                own = BalancerStatus.getDefaultInstance();
                lastLoad = ClusterLoad.UNKNOWN;
            }
        } catch (RuntimeException | Error failed) {
            // Thrown on, it would end the repetition.
            LOG.error("a round of the balancer failed", failed);
        }
    }

    private boolean isRoundDue(ControlState state) {
        boolean idle = own.getState() == BalancerState.BALANCER_STATE_BALANCED
                && state.getVersion() == roundVersion
                && local.isIdle();
        roundVersion = state.getVersion();
        roundsSkipped = idle ? (roundsSkipped + 1) % IDLE_ROUNDS : 0;
        return roundsSkipped == 0;
    }

    private void lead(ControlState state) {
        MoveSchedule moves = schedule == null ? new MoveSchedule(Planner::plan) : schedule;
        schedule = moves;
        Map<String, LoadReport> reports = poll.ask(
                        state, ReportLoadRequest.newBuilder().setStatus(own).build())
                .join();
        if (!hasSameInputs(state, control.state())) {
            // The reports may describe newer placements than the state does.
            return;
        }
        Survey survey = new Survey(state, reports);
        lastLoad = survey.confirmedLoad();
        long now = config.time().nanoTime();
        MoveSchedule.Round round = moves.next(survey, now);
        metrics.finished.mark(round.finished());
        if (!round.start().isEmpty() && commit(state, round.start())) {
            moves.started(round, now);
            metrics.started.mark(
                    round.start().stream().filter(RunningMoves::changesMembers).count());
            metrics.redirected.mark(round.redirected());
        }
        own = moves.status(survey, round, now)
                .setSettings(survey.settings())
                .setLeader(config.self().getNode())
                .build();
        received = new Received(own, now);
    }

    private static boolean hasSameInputs(ControlState before, ControlState after) {
        return before.getNamespacesList().equals(after.getNamespacesList())
                && before.getNodesList().equals(after.getNodesList())
                && before.getLeavingList().equals(after.getLeavingList())
                && before.getBalancer().equals(after.getBalancer());
    }

    /** If the outcome is unknown, the next round sees in the placements whether the moves have started. */
    private boolean commit(ControlState state, List<Move> moves) {
        MoveShards.Builder command = MoveShards.newBuilder();
        for (Move move : moves) {
            Namespace namespace =
                    NamespaceLifecycle.find(state, move.shard().namespace()).orElseThrow();
            command.addMovesBuilder()
                    .setNamespace(move.shard().namespace())
                    .setEpoch(namespace.getEpoch())
                    .setVersion(namespace.getVersion())
                    .setFrom(move.from().toBuilder().clearBirthVoters().clearBirthLearners())
                    .setTo(move.to());
        }
        try {
            control.propose(config.command().setMoveShards(command).build())
                    .copy()
                    .orTimeout(PROPOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            LOG.info("{} moves were not confirmed: {}", moves.size(), String.valueOf(failed.getCause()));
            return false;
        }
        moves.forEach(move -> LOG.info(
                "moving shard {} to voters {} and learners {}: {}",
                move.shard(),
                move.to().getVotersList(),
                move.to().getLearnersList(),
                MoveSchedule.reason(move.cause())));
        return true;
    }

    /** Answers a poll; any thread. */
    LoadReport polled(ReportLoadRequest request) {
        if (request.hasStatus()) {
            received = new Received(request.getStatus(), config.time().nanoTime());
        }
        return local.report();
    }

    private @Nullable BalancerStatus recent() {
        Received last = received;
        return last != null && config.time().nanoTime() - last.nanos() < STATUS_AGE_NANOS_MAX ? last.status() : null;
    }

    @Override
    public BalancerStatus status() {
        ControlState state = control.state();
        BalancerSettings settings = BalancerRules.complete(state.getBalancer());
        BalancerStatus last = recent();
        BalancerStatus.Builder status = last == null ? BalancerStatus.newBuilder() : last.toBuilder();
        if (!FeatureGate.serves(state)) {
            status.setState(BalancerState.BALANCER_STATE_OFF)
                    .setDetail(FeatureGate.notServing(state).getText());
        } else if (settings.getPaused()) {
            status.setState(BalancerState.BALANCER_STATE_PAUSED);
        } else if (status.getLeader().isEmpty()) {
            status.setDetail("no recent status from a control leader");
        } else if (status.getSettings().getPaused()) {
            status.setState(BalancerState.BALANCER_STATE_WAITING).setDetail("resuming");
        }
        return status.setSettings(settings).build();
    }

    @Override
    public CompletableFuture<ClusterLoad> load() {
        ControlState state = control.state();
        return poll.ask(state, ReportLoadRequest.getDefaultInstance())
                .thenApplyAsync(reports -> new Survey(state, reports).load());
    }
}

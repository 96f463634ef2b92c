package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.plan.Conditions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the control leader does with a command before it enters the log: a trial run, the {@link ReplicaBudget}, and
 * the placements of {@link PlannedCommands}. Commands that depend on placements or add to the state's size go one at a
 * time, so that each is planned on the result of the one before. Thread-safe.
 */
final class CommandPlanner {

    /** Commands that wait for their turn. Reached: OVERLOADED. */
    static final int WAITING_MAX = 256;

    private final ControlMachine machine;
    private final Function<ControlCommand, CompletableFuture<Long>> log;
    private final Supplier<Conditions> conditions;
    private final Semaphore waiting = new Semaphore(WAITING_MAX);
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /** Without observations: every node counts as alive. */
    CommandPlanner(ControlMachine machine, Function<ControlCommand, CompletableFuture<Long>> log) {
        this(machine, log, () -> Conditions.NONE);
    }

    /**
     * @param log appends a command; completes when it is applied or has failed
     * @param conditions what the balancer has observed last
     */
    CommandPlanner(
            ControlMachine machine,
            Function<ControlCommand, CompletableFuture<Long>> log,
            Supplier<Conditions> conditions) {
        this.machine = machine;
        this.conditions = conditions;
        this.log = log;
    }

    /** Completes with the state's version after the command, or fails with {@link ReplicationException}. */
    CompletableFuture<Long> propose(ControlCommand wanted) {
        String unknown = ControlMachine.unknownFields(wanted);
        if (unknown != null) {
            // In the log it would stop every node of this release.
            return refused(Reason.REASON_INVALID_ARGUMENT, "command: " + unknown);
        }
        try {
            FeatureGate.require(machine.state(), wanted);
        } catch (ReplicationException tooLow) {
            return CompletableFuture.failedFuture(tooLow);
        }
        ControlCommand command = wanted.toBuilder().clearPlacements().build();
        return isBudgeted(command) || invalidatesPlans(command) ? inTurn(command) : log.apply(command);
    }

    private static boolean invalidatesPlans(ControlCommand command) {
        return command.hasRemoveNode()
                || command.hasDeleteNamespace()
                || command.hasRemoveLostNodes()
                || command.hasSetLeaving()
                || command.hasAddRegion()
                || command.hasMoveShards()
                || command.hasSetControlVoters();
    }

    private static boolean isBudgeted(ControlCommand command) {
        return PlannedCommands.concerns(command)
                || command.hasCreateKey()
                || command.hasCreateGroup()
                || command.getChangeGroup().hasWebhook()
                || command.getChangeGroup().hasUpdate();
    }

    private synchronized CompletableFuture<Long> inTurn(ControlCommand command) {
        if (!waiting.tryAcquire()) {
            return refused(Reason.REASON_OVERLOADED, Checks.text("waiting control commands", WAITING_MAX, "fewer"));
        }
        CompletableFuture<Long> version = last.thenComposeAsync(previous -> log.apply(plan(command)));
        last = version.handle((done, failure) -> {
            waiting.release();
            return command;
        });
        return version;
    }

    /** A command that the trial run refuses goes into the log as it is: only a committed refusal is authoritative. */
    private ControlCommand plan(ControlCommand command) {
        if (command.hasRemoveLostNodes()) {
            return SurvivorPlacement.attach(command, machine.state(), machine.regionOrder());
        }
        if (PlannedCommands.concerns(command)) {
            ControlState state = machine.state();
            ControlCommand planned =
                    new PlannedCommands(state, machine.regionOrder(), conditions.get()).prepare(command);
            return CarriedPlacements.deferMoves(planned, state);
        }
        if (isBudgeted(command)) {
            ControlMachine trial = machine.copy();
            ControlState before = trial.state();
            if (trial.apply(before.getVersion() + 1, command) == null) {
                ReplicaBudget.check(before, trial.state());
            }
        }
        return command;
    }

    private static CompletableFuture<Long> refused(Reason reason, String text) {
        return CompletableFuture.failedFuture(new ReplicationException(reason, text));
    }
}

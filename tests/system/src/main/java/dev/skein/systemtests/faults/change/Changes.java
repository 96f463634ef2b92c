package dev.skein.systemtests.faults.change;

import dev.skein.local.check.Target;
import dev.skein.local.check.Trouble;
import dev.skein.local.traffic.Tally;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.plan.FaultKind;
import dev.skein.systemtests.faults.plan.PlannedFault;
import dev.skein.systemtests.faults.plan.PlannedRound;
import dev.skein.systemtests.faults.plan.Scenario;
import dev.skein.systemtests.faults.result.Episode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs the rounds that change the cluster, and collects what they measure. Used by the conductor's thread. */
public final class Changes {

    private static final double GAP_MILLIS_MAX = 1_000;
    private static final long BETWEEN_SNAPSHOTS_MILLIS = 1_000;

    /** Without faults, these keep every goal, and pause traffic for {@link #GAP_MILLIS_MAX} at most. */
    private static final Set<FaultKind> SEAMLESS =
            Set.of(FaultKind.ADD_NODE, FaultKind.REPLACE_FOUNDER, FaultKind.ADD_REGION, FaultKind.REMOVE_REGION);

    private final Ground ground;
    private final Tally tally;
    private final double slack;

    /**
     * What one round has left behind.
     *
     * @param trouble from the start of the change until every goal was met again
     */
    public record Outcome(Trouble trouble, List<Episode> episodes, List<Target> targets, List<String> problems) {}

    /** @param slack multiplies every time limit */
    public Changes(Ground ground, Tally tally, double slack) {
        this.ground = ground;
        this.tally = tally;
        this.slack = slack;
    }

    public Outcome run(PlannedRound round) throws IOException, InterruptedException {
        PlannedFault change = round.faults().get(0);
        String name = "round " + round.number() + " (" + change.kind().word() + ")";
        List<Target> targets = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        // Raft releases its entries only with the second snapshot.
        snapshot();
        Thread.sleep(BETWEEN_SNAPSHOTS_MILLIS);
        snapshot();
        Disturbance faults = new Disturbance(
                ground, round.number(), Scenario.named(round.scenario()).company(), change.dice());
        Step step = new Step(ground, name, faults, slack, targets::add);
        boolean isSeamless = SEAMLESS.contains(change.kind()) && !faults.isOn();
        long start = System.nanoTime();
        try {
            try (faults;
                    GoalWatch goals = new GoalWatch(ground.cluster(), ground.progress())) {
                if (isSeamless) {
                    goals.start();
                }
                make(change.kind(), step);
                if (isSeamless) {
                    step.require("samples in which a survival goal was unmet", goals.unmetSamples(), 0);
                }
            }
            ground.cluster().waitUntilWhole(step.timeout());
        } catch (IOException failed) {
            problems.add(name + ": " + failed.getMessage());
        }
        long end = System.nanoTime();
        problems.addAll(faults.problems());
        List<Episode> episodes = new ArrayList<>(faults.episodes());
        episodes.add(0, new Episode(round.number(), change.kind(), change.kind().word(), start, end));
        long gapMax = isSeamless ? (long) (GAP_MILLIS_MAX * slack) : 0;
        return new Outcome(new Trouble(name, start, end, true, gapMax), episodes, targets, problems);
    }

    /** After a snapshot, a new replica has to install it and fetch the older messages, as in a cluster of any age. */
    private void snapshot() throws IOException {
        CompletableFuture<?>[] snapshots = ground.cluster().state().storageNodes().stream()
                .map(node -> ground.operator().adminAt(node.client()).snapshot())
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(snapshots).join();
        } catch (CompletionException failed) {
            ground.progress().say("  a node took no snapshot: " + failed.getMessage());
        }
    }

    private void make(FaultKind change, Step step) throws IOException, InterruptedException {
        switch (change) {
            case ADD_NODE -> new NodeChanges(step).add();
            case REPLACE_FOUNDER -> new NodeChanges(step).replaceFounder();
            case CHANGE_ADDRESS -> new NodeChanges(step).changeAddress();
            case ADD_REGION -> new RegionChanges(step).add();
            case REMOVE_REGION -> new RegionChanges(step).removeFirst();
            case SCALE_GATEWAYS -> new GatewayChanges(step).scale();
            case MOVE_PUBLISHERS -> {
                try (PublisherChanges publishers = new PublisherChanges(step, tally)) {
                    publishers.move();
                }
            }
            case SPLIT_PUBLISHERS -> {
                try (PublisherChanges publishers = new PublisherChanges(step, tally)) {
                    publishers.split();
                }
            }
            default -> throw new IllegalArgumentException("kind: " + change + " (expected: a change)");
        }
    }
}

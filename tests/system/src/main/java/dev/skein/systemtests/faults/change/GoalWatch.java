package dev.skein.systemtests.faults.change;

import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.Progress;
import dev.skein.proto.admin.v1.NamespaceStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Samples whether every survival goal is met. A sample counts as unmet only if most nodes say so, because a node that
 * is joining or has just been removed knows too little. One timer thread.
 */
final class GoalWatch implements AutoCloseable {

    private static final long PERIOD_MILLIS = 1_000;

    private final LocalCluster cluster;
    private final Progress progress;
    private final AtomicInteger unmet = new AtomicInteger();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(work -> {
        Thread thread = new Thread(work, "goal-watch");
        thread.setDaemon(true);
        return thread;
    });

    GoalWatch(LocalCluster cluster, Progress progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    void start() {
        timer.scheduleWithFixedDelay(this::sample, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    int unmetSamples() {
        return unmet.get();
    }

    private void sample() {
        try {
            List<NodeRecord> nodes = cluster.state().storageNodes();
            int objections = 0;
            int others = 0;
            for (NodeRecord node : nodes) {
                Optional<String> objection = cluster.statusOf(node.id(), false).flatMap(GoalWatch::objection);
                if (objection.isPresent() && ++objections > nodes.size() / 2) {
                    unmet.incrementAndGet();
                    progress.say("  " + node.id() + " reports " + objection.get());
                    return;
                }
                if (objection.isEmpty() && ++others * 2 >= nodes.size()) {
                    return;
                }
            }
        } catch (IOException e) {
            progress.say("  no sample of the survival goals: " + e.getMessage());
        }
    }

    private static Optional<String> objection(StatusResponse status) {
        return status.getNamespacesList().stream()
                .filter(namespace -> !namespace.getGoalMet())
                .map(GoalWatch::text)
                .findFirst();
    }

    private static String text(NamespaceStatus namespace) {
        return namespace.getName() + ": " + namespace.getGoalText();
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}

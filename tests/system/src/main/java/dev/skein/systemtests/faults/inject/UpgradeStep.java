package dev.skein.systemtests.faults.inject;

import dev.skein.core.FeatureLevel;
import dev.skein.core.FileTree;
import dev.skein.local.traffic.Leaders;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultKind;
import dev.skein.systemtests.faults.storage.DataFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * One step of a rolling upgrade: a node goes down and comes back, perhaps on the other build or without its data. The
 * step then checks what the upgrade promises: the release's feature level and leaders on both builds while the cluster
 * is mixed, and the highest level once it is not.
 */
final class UpgradeStep implements Fault {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long POLL_MILLIS = 200;

    private final FaultKind kind;
    private final Ground ground;
    private final Random random;
    private final Set<Path> snapshotsElsewhere = new HashSet<>();
    private String node = "";

    /** Something that must become true. */
    @FunctionalInterface
    private interface Expectation {
        boolean holds() throws IOException;
    }

    UpgradeStep(FaultKind kind, Ground ground, Random random) {
        this.kind = kind;
        this.ground = ground;
        this.random = random;
    }

    @Override
    public String begin() throws IOException {
        node = choose();
        if (kind == FaultKind.UPGRADE_NODE || kind == FaultKind.ROLL_BACK_NODE) {
            ground.processes().stop(List.of(node));
            Optional<String> classPath = kind == FaultKind.UPGRADE_NODE
                    ? Optional.empty()
                    : Optional.of(ground.released().orElseThrow().classPath());
            ground.cluster().useClassPath(node, classPath);
        } else {
            ground.processes().kill(List.of(node));
        }
        if (isWipe()) {
            FileTree.delete(ground.cluster().data(node));
            noteSnapshotsElsewhere();
        }
        return kind.word() + " " + node;
    }

    /** A node of the build that the step is about; one that leads, if there is one. */
    private String choose() throws IOException {
        boolean wantsReleased = kind == FaultKind.UPGRADE_NODE
                || kind == FaultKind.KILL_RELEASED_NODE
                || kind == FaultKind.WIPE_RELEASED_NODE;
        Set<String> released = releasedNodes();
        List<String> candidates = ground.nodes().stream()
                .filter(each -> released.contains(each) == wantsReleased)
                .toList();
        if (candidates.isEmpty()) {
            throw new IOException("no node runs the build that " + kind.word() + " needs");
        }
        List<String> leading = candidates.stream().filter(leaders()::contains).toList();
        return Ground.pick(leading.isEmpty() ? candidates : leading, random);
    }

    @Override
    public void end() throws IOException, InterruptedException {
        if (node.isEmpty()) {
            return;
        }
        ground.processes().start(List.of(node));
        if (isWipe()) {
            await(node + " has installed a snapshot", this::hasInstalledASnapshot);
        }
        ground.cluster().waitUntilWhole(TIMEOUT);
        Set<String> released = releasedNodes();
        if (released.isEmpty()) {
            await("every node has feature level " + FeatureLevel.SUPPORTED, () -> hasLevel(FeatureLevel.SUPPORTED));
        } else {
            int level = ground.released().orElseThrow().featureLevel();
            await("every node has feature level " + level, () -> hasLevel(level));
        }
        // With more zones, a node need not lead anything.
        if (!released.isEmpty() && ground.nodes().size() == ground.regions().size()) {
            await("both builds lead shards", () -> {
                Set<String> leaders = leaders();
                return !Collections.disjoint(leaders, released) && !released.containsAll(leaders);
            });
        }
    }

    private boolean isWipe() {
        return kind == FaultKind.WIPE_RELEASED_NODE || kind == FaultKind.WIPE_UPGRADED_NODE;
    }

    /** Replicas take their own snapshots at different indexes, so one that matches another node's was copied. */
    private boolean hasInstalledASnapshot() throws IOException {
        noteSnapshotsElsewhere();
        return !Collections.disjoint(DataFiles.shardSnapshots(ground.cluster().data(node)), snapshotsElsewhere);
    }

    private void noteSnapshotsElsewhere() throws IOException {
        for (String other : ground.nodes()) {
            if (!other.equals(node)) {
                snapshotsElsewhere.addAll(
                        DataFiles.shardSnapshots(ground.cluster().data(other)));
            }
        }
    }

    private boolean hasLevel(int level) throws IOException {
        for (String each : ground.nodes()) {
            Optional<StatusResponse> status = ground.cluster().statusOf(each, false);
            if (status.isEmpty() || FeatureLevel.of(status.get().getFeatureLevel()) != level) {
                return false;
            }
        }
        return true;
    }

    private Set<String> leaders() throws IOException {
        return new Leaders(ground.cluster().status(true)).leadingNodes();
    }

    private Set<String> releasedNodes() throws IOException {
        return ground.cluster().state().plan().launch().classPaths().keySet();
    }

    private void await(String what, Expectation expectation) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!expectation.holds()) {
            if (!Pause.upTo(POLL_MILLIS, deadline)) {
                throw new IOException("not within " + TIMEOUT.toSeconds() + " s: " + what);
            }
        }
        ground.progress().say("  " + what);
    }
}

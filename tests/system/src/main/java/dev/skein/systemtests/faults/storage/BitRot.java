package dev.skein.systemtests.faults.storage;

import dev.skein.core.FileTree;
import dev.skein.local.check.Damage;
import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Flips a bit in an old file of a running node's log, or of every node's, and waits until the files are as they were: the node has found it
 * and mended it from another replica, or has let go of the file. A node that was down before it did refuses the file; then it is emptied and
 * joins anew.
 */
public final class BitRot implements Fault {

    private static final long PATIENCE_MILLIS = 60_000;
    private static final long POLL_MILLIS = 200;

    private final FaultKind kind;
    private final Ground ground;
    private final Random random;
    private final List<Rot> rots = new ArrayList<>();

    private record Rot(String node, DataFiles.Flip flip) {}

    public BitRot(FaultKind kind, Ground ground, Random random) {
        this.kind = kind;
        this.ground = ground;
        this.random = random;
    }

    @Override
    public String begin() throws IOException {
        List<String> nodes =
                kind == FaultKind.ROT_EVERYWHERE ? ground.nodes() : List.of(Ground.pick(ground.nodes(), random));
        for (String node : nodes) {
            if (DataFiles.logFiles(data(node)).size() < 2) {
                // A start begins a new file and leaves the one before it to itself.
                ground.processes().kill(List.of(node));
                ground.processes().start(List.of(node));
            }
        }
        for (String node : nodes) {
            DataFiles.flipOld(data(node), random).ifPresent(flip -> rots.add(new Rot(node, flip)));
        }
        return kind.word() + " on "
                + (rots.isEmpty()
                        ? String.join(", ", nodes) + ": no file to corrupt"
                        : String.join(
                                ", ",
                                rots.stream()
                                        .map(rot -> rot.node + ": " + rot.flip.text())
                                        .toList()));
    }

    @Override
    public void end() throws IOException, InterruptedException {
        long until = System.nanoTime() + PATIENCE_MILLIS * 1_000_000L;
        for (Rot rot : rots) {
            awaitMended(rot, until);
        }
    }

    private void awaitMended(Rot rot, long untilNanos) throws IOException, InterruptedException {
        while (!rot.flip.isRepaired() && !isQuarantined(rot.node) && Pause.upTo(POLL_MILLIS, untilNanos)) {
            // Looks again.
        }
        Optional<String> refusal = isQuarantined(rot.node)
                ? Optional.of(Files.readString(marker(rot.node)).strip())
                : Optional.empty();
        ground.storage().add(new Damage(kind.word(), rot.node, rot.flip.text(), false, refusal));
        if (refusal.isPresent()) {
            ground.progress().say("  refused: " + refusal.get());
            ground.processes().kill(List.of(rot.node));
            FileTree.delete(data(rot.node));
            ground.processes().start(List.of(rot.node));
        } else if (rot.flip.isRepaired()) {
            ground.progress().say("  " + rot.node + " repaired it");
        } else {
            throw new IOException(
                    rot.node + " did not repair " + rot.flip.text() + " within " + PATIENCE_MILLIS + " ms");
        }
    }

    private boolean isQuarantined(String node) {
        return Files.exists(marker(node));
    }

    private Path marker(String node) {
        return data(node).resolve("quarantined");
    }

    private Path data(String node) {
        return ground.cluster().data(node);
    }
}

package dev.skein.systemtests.faults.storage;

import dev.skein.core.FileTree;
import dev.skein.local.check.Damage;
import dev.skein.systemtests.faults.environment.Fault;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultKind;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Flips a bit in, truncates or deletes a file of a {@link DerivedIndex}: first while the node runs, then while it is
 * down. Both times the node must rebuild the file by itself. A quarantine is a failure.
 */
public final class IndexFault implements Fault {

    private static final Duration REBUILD_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
    private static final int PROVOCATIONS_MAX = 3;
    private static final long POLL_MILLIS = 200;

    private final FaultKind kind;
    private final Ground ground;
    private final Random random;
    private final String node;
    private final DerivedIndex index;

    public IndexFault(FaultKind kind, Ground ground, Random random) throws IOException {
        this.kind = kind;
        this.ground = ground;
        this.random = random;
        this.node = Ground.pick(ground.nodes(), random);
        this.index = switch (kind) {
            case FLIP_LOG_INDEX, CUT_LOG_INDEX, MISSING_LOG_INDEX -> new LogIndexFiles(ground, node);
            default -> new MessageIndexFiles(ground, node);
        };
    }

    @Override
    public String begin() throws IOException, InterruptedException {
        for (int i = 0; i < PROVOCATIONS_MAX && index.files().isEmpty(); i++) {
            index.provoke();
            long deadline = System.nanoTime() + WRITE_TIMEOUT.toNanos();
            while (index.files().isEmpty() && Pause.upTo(POLL_MILLIS, deadline)) {
                // Polls.
            }
        }
        return kind.word() + " " + node;
    }

    /** The work is in {@link #end}, where a failure is a problem of the run. */
    @Override
    public void hold(long untilNanos) {}

    @Override
    public void end() throws IOException, InterruptedException {
        damageAndAwaitRebuild(false);
        ground.processes().kill(List.of(node));
        damageAndAwaitRebuild(true);
    }

    private void damageAndAwaitRebuild(boolean down) throws IOException, InterruptedException {
        DerivedIndex.Rebuild rebuild;
        String what;
        try {
            List<Path> files = index.files();
            if (files.isEmpty()) {
                throw new IOException(node + " has no file for " + kind.word());
            }
            Path file = Ground.pick(files, random);
            rebuild = index.watch(file);
            what = data().relativize(file) + " " + damage(file) + (down ? " while it was down" : " while it ran");
        } finally {
            if (down) {
                ground.processes().start(List.of(node));
            }
        }
        ground.progress().say("  " + node + ": " + what);
        await(rebuild, what);
    }

    private String damage(Path file) throws IOException {
        // The first half: a table file's footer has padding that no checksum covers.
        long at = random.nextLong(Math.max(1, Files.size(file) / 2));
        return switch (kind) {
            case FLIP_LOG_INDEX, FLIP_MESSAGE_INDEX -> {
                DataFiles.flipAt(file, at, random);
                yield "had a bit flipped at byte " + at;
            }
            case CUT_LOG_INDEX, CUT_MESSAGE_INDEX -> {
                try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    channel.truncate(at);
                }
                yield "was cut to " + at + " bytes";
            }
            default -> {
                Files.delete(file);
                yield "was deleted";
            }
        };
    }

    private void await(DerivedIndex.Rebuild rebuild, String what) throws IOException, InterruptedException {
        Path marker = data().resolve("quarantined");
        long deadline = System.nanoTime() + REBUILD_TIMEOUT.toNanos();
        while (!Files.exists(marker) && !rebuild.isDone()) {
            if (!Pause.upTo(POLL_MILLIS, deadline)) {
                throw new IOException(node + " rebuilt nothing within " + REBUILD_TIMEOUT.toSeconds() + " s: " + what);
            }
        }
        if (Files.exists(marker)) {
            String reason = Files.readString(marker).strip();
            // The next rounds need the node.
            ground.processes().kill(List.of(node));
            FileTree.delete(data());
            ground.processes().start(List.of(node));
            throw new IOException(
                    node + " quarantined itself after " + what + ": " + reason + " (expected: a rebuild)");
        }
        ground.storage().add(new Damage(kind.word(), node, what, false, Optional.empty()));
        ground.progress().say("  " + node + " rebuilt it");
    }

    private Path data() {
        return ground.cluster().data(node);
    }
}

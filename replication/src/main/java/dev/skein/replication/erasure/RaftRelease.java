package dev.skein.replication.erasure;

import dev.skein.core.TimeSource;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.group.HostedShard;
import dev.skein.replication.nodelog.GroupLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Makes Raft release a replica's entries, so that they are never replicated or applied again and may be rewritten. That
 * takes two snapshots: Raft keeps the entries since the snapshot before the last one. The pause between them lets
 * followers receive those entries. Owned by the erasure thread.
 */
final class RaftRelease {

    /** When hurried: the least time between two snapshots, and the most that a follower is waited for. */
    private static final long HURRIED_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long FOLLOWER_WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final HostedShard shard;
    private final GroupLog log;
    private final DiskFitness disk;
    private final TimeSource time;
    private CompletableFuture<Void> snapshot = CompletableFuture.completedFuture(null);

    /** The index applied when the last snapshot was requested; 0 if there was none, or it failed. */
    private volatile long snapshotIndex;

    private volatile long snapshotEndNanos;

    RaftRelease(HostedShard shard, GroupLog log, DiskFitness disk, TimeSource time) {
        this.shard = shard;
        this.log = log;
        this.disk = disk;
        this.time = time;
        this.snapshotEndNanos = time.nanoTime() - HURRIED_PAUSE_NANOS;
    }

    /**
     * Takes the next step towards releasing the entries up to an index. Does not block.
     *
     * @param pause between the two snapshots; empty: as short as the followers allow
     * @return what is being waited for; empty once the entries are released
     */
    Optional<String> through(long index, Optional<Duration> pause) {
        if (log.firstIndex() > index) {
            return Optional.empty();
        }
        if (!disk.hasRoomToMakeRoom(2 * shard.snapshotBytes())) {
            return Optional.of("no disk space for a snapshot");
        }
        if (snapshot.isDone() && isDue(index, pause)) {
            takeSnapshot();
        }
        return Optional.of("taking snapshots");
    }

    private boolean isDue(long index, Optional<Duration> pause) {
        long elapsed = time.nanoTime() - snapshotEndNanos;
        if (pause.isPresent()) {
            return elapsed >= (snapshotIndex >= index ? pause.get().toNanos() : FOLLOWER_WAIT_NANOS);
        }
        return elapsed >= FOLLOWER_WAIT_NANOS || (elapsed >= HURRIED_PAUSE_NANOS && followersHave(snapshotIndex));
    }

    /** Only a leader knows of followers. */
    private boolean followersHave(long index) {
        ReplicaReport report = shard.report();
        return Stream.concat(report.voters().stream(), report.learners().stream())
                .flatMap(node -> shard.acknowledged(node).stream())
                .allMatch(follower -> follower.index() >= index);
    }

    private void takeSnapshot() {
        long applied = shard.appliedIndex();
        // A failure is usually another snapshot that is under way. The next attempt follows after a pause.
        snapshot = shard.snapshot().handle((done, failure) -> {
            snapshotIndex = failure == null ? applied : 0;
            snapshotEndNanos = time.nanoTime();
            return null;
        });
    }
}

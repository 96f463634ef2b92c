package dev.skein.replication.group;

import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.replication.CatchUpRate;
import dev.skein.replication.disk.DiskFitness;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.read.RetainedEntries;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotDamagedException;
import dev.skein.replication.shard.snapshot.SnapshotTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** When a replica takes snapshots, what goes with each, and what comes with another's. {@link #tick} runs on the host's thread, {@link #capture} and {@link #load} on the apply thread. */
final class ShardSnapshots {

    private static final Logger LOG = LoggerFactory.getLogger(ShardSnapshots.class);

    private final SnapshotRequests requests = new SnapshotRequests();
    private final ShardId shard;
    private final ShardMachine machine;
    private final MessageArchive archive;
    private final DiskFitness disk;
    private final TimeSource time;
    private final Consumer<Throwable> onStorageFailure;
    private final SnapshotDistance distance;

    private final ReleaseSchedule schedule;
    private final Executor writer;
    private final CatchUpRate catchUpRate;

    /** Index of the last snapshot that is known to be durable. */
    private volatile long durableIndex;

    /**
     * A snapshot that was written here, and the entries that it needs. The others go when JRaft has put it in the place
     * of the one before it: only then is it certain to be the oldest that a restart may begin from.
     */
    private record Written(long index, RetainedEntries needed) {}

    private final AtomicReference<Optional<Written>> written = new AtomicReference<>(Optional.empty());

    /** Whether the last snapshot holds the message index itself. */
    private volatile boolean withIndex;

    private volatile long raftFirstIndex;

    /** Whether the entries of trimmed messages may be left in the log. After a start nobody knows. */
    private final AtomicBoolean leftToRelease = new AtomicBoolean(true);

    private volatile long releasedTrims = -1;

    ShardSnapshots(ShardId shard, ShardMachine machine, MessageArchive archive, ShardEnvironment environment) {
        this.shard = shard;
        this.machine = machine;
        this.archive = archive;
        this.disk = environment.disk();
        this.time = environment.time();
        this.onStorageFailure = environment.onStorageFailure();
        this.distance = new SnapshotDistance(environment.snapshotEntries(), environment.snapshotBytes());
        this.schedule = new ReleaseSchedule(time.nanoTime());
        this.writer = environment.snapshotWriter();
        this.catchUpRate = environment.catchUpRate();
    }

    /** An entry was applied. */
    void applied(int entryBytes) {
        distance.applied(entryBytes);
    }

    SnapshotParts parts() {
        return new SnapshotParts(machine.snapshots().files(), catchUpRate);
    }

    long bytes() {
        return distance.snapshotBytes();
    }

    /** Whether a snapshot waits for its time. */
    boolean isWaiting() {
        return schedule.isWanted();
    }

    /** Takes one if it is time. */
    void tick(ShardLog log) {
        if (disk.hasRoom() && distance.takeIfDue() || releasesSpace(log)) {
            take(log).exceptionally(failed -> {
                LOG.warn("shard {}: snapshot failed: {}", shard, failed.getMessage());
                // Both snapshots that a trim needs are taken again.
                releasedTrims = -1;
                leftToRelease.set(true);
                return null;
            });
        }
    }

    /**
     * Takes one now. If nothing was applied since the last one, Raft releases the entries that it kept for followers.
     */
    CompletableFuture<Void> take(ShardLog log) {
        return requests.after(() -> start(log));
    }

    private CompletableFuture<Void> start(ShardLog log) {
        raftFirstIndex = log.status().firstIndex();
        return log.snapshot()
                .thenApply(done -> written.getAndSet(Optional.empty()))
                .thenAcceptAsync(this::release, writer);
    }

    private synchronized void release(Optional<Written> snapshot) {
        try {
            if (snapshot.isPresent()) {
                durableIndex = Math.max(durableIndex, snapshot.get().index());
                archive.keepOnly(snapshot.get().needed());
            } else {
                machine.snapshots().review(durableIndex, raftFirstIndex).ifPresent(archive::keepOnly);
            }
            machine.snapshots().deleteUnused();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /**
     * Whether a snapshot is due to free space. After a trim it takes two: Raft keeps the entries since the snapshot
     * before the last one.
     */
    private boolean releasesSpace(ShardLog log) {
        long now = time.nanoTime();
        long trims = machine.trimmedRuns();
        schedule.observe(now, machine.applied().shardSerial(), trims);
        if (machine.snapshots().files().takeIncomplete()
                || withIndex && machine.featureLevel() >= FeatureLevel.BOUNDED_STATE) {
            schedule.wantSoon();
        }
        if (machine.snapshots().hasWork()
                || machine.policyVersion() > 0
                        && leftToRelease.getAndSet(false)
                        && machine.snapshots().mayHaveTrimmed()) {
            schedule.want();
        }
        if (!disk.hasRoomToMakeRoom(2 * bytes()) || !schedule.takeIfDue(now, !disk.hasRoom(), bytes())) {
            return false;
        }
        if (trims != releasedTrims && holdsTrimmed(log)) {
            schedule.want();
        }
        releasedTrims = trims;
        return true;
    }

    /** Whether the Raft log may hold entries of trimmed messages. */
    private boolean holdsTrimmed(ShardLog log) {
        return machine.thinsLog()
                || machine.oldestRetainedIndex().orElse(0) > log.status().firstIndex();
    }

    GroupMachine.SnapshotWrite capture() {
        SnapshotTask task = machine.prepareSnapshot();
        return directory -> {
            try (task) {
                distance.written(task.write(directory, raftFirstIndex));
                withIndex = !IndexFiles.areNeededBy(directory);
                written.set(Optional.of(new Written(task.point().index(), task.retained())));
            }
        };
    }

    /**
     * Goes on from a snapshot, if the state isn't as far.
     *
     * @param own this node took it itself, and its log begins behind it: nothing here can take its place
     * @throws IOException when it is damaged
     */
    void load(Path directory, long index, long term, boolean own) throws IOException {
        archive.jumpsTo(index);
        // What the state holds already isn't read again, so rot in a snapshot that nobody needs harms nobody.
        if (machine.appliedIndex() < index && replaceState(directory, own)) {
            archive.keepOnly(RetainedEntries.from(machine.oldestRetainedIndex().orElseThrow()));
            leftToRelease.set(true);
        }
        if (machine.appliedIndex() < index) {
            archive.skip(new IndexRange(machine.appliedIndex() + 1, index));
        }
        archive.jumped(Math.min(index, machine.appliedIndex()));
        durableIndex = index;
        withIndex = !IndexFiles.areNeededBy(directory);
        distance.written(machine.snapshotBytes(directory));
        archive.committed(index, term);
    }

    private boolean replaceState(Path directory, boolean own) throws IOException {
        try {
            return machine.loadSnapshot(directory);
        } catch (SnapshotDamagedException damaged) {
            if (own) {
                onStorageFailure.accept(damaged);
            }
            throw damaged;
        }
    }
}

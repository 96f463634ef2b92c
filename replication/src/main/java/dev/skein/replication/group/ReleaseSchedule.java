package dev.skein.replication.group;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a shard takes a snapshot to free disk space. Only a snapshot lets the log release the entries of
 * trimmed messages, and a quiet shard would never take one by distance. Owned by the host thread.
 */
final class ReleaseSchedule {

    /** Between two such snapshots of a quiet shard or on a nearly full disk; also how long a quiet shard was quiet. */
    static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The same under traffic. Each snapshot shortens the Raft log from which a follower can catch up. */
    static final long BUSY_PAUSE_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** Added for each byte of the last snapshot, so that a large state is not written all the time. */
    private static final long PAUSE_NANOS_PER_BYTE = 200;

    private long takenNanos;
    private long publishedNanos;
    private long shardSerial;
    private long trimmedRuns;
    private boolean wanted;
    private boolean urgent;

    ReleaseSchedule(long nowNanos) {
        takenNanos = nowNanos;
        publishedNanos = nowNanos;
    }

    /** Notes the shard's counters of stored messages and of trimmed runs. */
    void observe(long nowNanos, long shardSerialNow, long trimmedRunsNow) {
        publishedNanos = shardSerialNow == shardSerial ? publishedNanos : nowNanos;
        shardSerial = shardSerialNow;
        wanted |= trimmedRunsNow != trimmedRuns;
        trimmedRuns = trimmedRunsNow;
    }

    /** A snapshot would free space although nothing was trimmed since the last one. */
    void want() {
        wanted = true;
    }

    /** Index files are to be written that another replica may be waiting for. */
    void wantSoon() {
        wanted = true;
        urgent = true;
    }

    boolean isWanted() {
        return wanted;
    }

    /** True once for each snapshot that is due. */
    boolean takeIfDue(long nowNanos, boolean shortOfSpace, long snapshotBytes) {
        boolean prompt = urgent || shortOfSpace || nowNanos - publishedNanos >= PAUSE_NANOS;
        long pause = (prompt ? PAUSE_NANOS : BUSY_PAUSE_NANOS) + PAUSE_NANOS_PER_BYTE * snapshotBytes;
        if (!wanted || nowNanos - takenNanos < pause) {
            return false;
        }
        wanted = false;
        urgent = false;
        takenNanos = nowNanos;
        return true;
    }
}

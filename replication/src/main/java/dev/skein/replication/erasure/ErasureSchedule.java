package dev.skein.replication.erasure;

import java.time.Duration;

/**
 * When a node erases without being asked. A message is erased at most one interval and one pause after it became
 * unreadable, plus the time that the disk takes.
 *
 * @param interval between the starts of two passes. Lower: more snapshots
 * @param snapshotPause between the two snapshots that make Raft release entries. A follower that is further behind than
 *     this, or than the rest of the interval, needs a snapshot to catch up
 */
public record ErasureSchedule(Duration interval, Duration snapshotPause) {

    /** Leaves half of the promised 10 minutes for the disk. */
    public static final ErasureSchedule STANDARD = new ErasureSchedule(Duration.ofMinutes(3), Duration.ofSeconds(90));
}

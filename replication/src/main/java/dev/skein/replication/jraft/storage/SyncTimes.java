package dev.skein.replication.jraft.storage;

import dev.skein.core.Limits;
import dev.skein.core.TimeSource;
import java.util.OptionalLong;

/** When the local log synced a group's latest entries, for the stages of a publish. Thread-safe. */
public final class SyncTimes {

    private static final int KEPT = Limits.ENTRIES_IN_FLIGHT_MAX;

    private final TimeSource time;
    private final long[] nanos = new long[KEPT];
    private long lastIndex;

    public SyncTimes(TimeSource time) {
        this.time = time;
    }

    synchronized void synced(long first, long last) {
        long now = time.nanoTime();
        for (long index = Math.max(first, last - KEPT + 1); index <= last; index++) {
            nanos[(int) (index % KEPT)] = now;
        }
        lastIndex = last;
    }

    /** Empty if the entry is not synced here yet, or is no longer among the latest. */
    public synchronized OptionalLong of(long index) {
        return index <= lastIndex && index > lastIndex - KEPT
                ? OptionalLong.of(nanos[(int) (index % KEPT)])
                : OptionalLong.empty();
    }
}

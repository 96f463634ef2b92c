package dev.skein.replication.jraft.patch;

import java.util.ArrayDeque;

/**
 * What a follower received and has not applied, in bytes: JRaft keeps those entries in memory. Only committed ones say that the follower
 * lags. Uncommitted ones may wait for the very entry that would be refused on their account: a new leader commits what the one before
 * it left with the first entry of its own term. Safe for any thread.
 */
final class Unapplied {

    /** Smaller ones that follow each other are counted as one, so that there are few. */
    private static final long BYTES_MIN = 64 << 10;

    private record Received(long lastIndex, long bytes) {}

    private final ArrayDeque<Received> received = new ArrayDeque<>();
    private long bytes;

    /** All bytes received and not known to be applied. */
    synchronized long bytes() {
        return bytes;
    }

    /** Entries were received; those from the same index on that came before are replaced by them. */
    synchronized void received(long firstIndex, long lastIndex, long size) {
        while (!received.isEmpty() && received.getLast().lastIndex() >= firstIndex) {
            bytes -= received.removeLast().bytes();
        }
        boolean joins = !received.isEmpty() && received.getLast().bytes() + size <= BYTES_MIN;
        long joined = joins ? received.removeLast().bytes() : 0;
        received.add(new Received(lastIndex, joined + size));
        bytes += size;
    }

    /** The bytes that wait only for being applied, now that so much is applied and committed. */
    synchronized long lag(long appliedIndex, long committedIndex) {
        while (!received.isEmpty() && received.getFirst().lastIndex() <= appliedIndex) {
            bytes -= received.removeFirst().bytes();
        }
        return received.stream()
                .takeWhile(each -> each.lastIndex() <= committedIndex)
                .mapToLong(Received::bytes)
                .sum();
    }
}

package dev.skein.replication.jraft.patch;

import java.util.Optional;

/**
 * Decides which pushed commit of one group may be handed to Raft, and when a hand-over of its leadership may be followed. An entry may be applied only when it is on this node's own
 * disk, or the state built from it could be ahead of the log after a crash; so a push that runs ahead waits, and what it proves
 * about the entries that are on disk is used at once. Safe for any thread.
 */
public final class PushedCommit {

    /** A place in the log. */
    public record LogPoint(long index, long term) {}

    private long term;
    private LogPoint stable = new LogPoint(0, 0);
    private LogPoint pushed = new LogPoint(0, 0);
    private long handedIndex;

    /** The leader wants this node to take over when it has this index; 0: it doesn't. */
    private long heirIndex;

    /** The leader of a term says that everything up to a point of its log is committed. */
    public synchronized Optional<LogPoint> pushed(long leaderTerm, LogPoint point) {
        if (enter(leaderTerm) && point.index > pushed.index) {
            pushed = point;
        }
        return next();
    }

    /** The log up to a point is on disk here and agrees with the leader of a term. */
    public synchronized Optional<LogPoint> stable(long leaderTerm, LogPoint point) {
        if (enter(leaderTerm) && point.index > stable.index) {
            stable = point;
        }
        return next();
    }

    /** Whether this replica has stored entries from the leader of a term, and none after an index. */
    public synchronized boolean endsBy(long leaderTerm, long index) {
        return leaderTerm == term && stable.index > 0 && stable.index <= index;
    }

    /** The leader of a term wants this node to take over when it has everything up to an index. */
    public synchronized void heirAt(long leaderTerm, long index) {
        if (enter(leaderTerm)) {
            heirIndex = index;
        }
    }

    /**
     * Whether it is time to take over; true once. A leader that hands over proposes nothing more: entries beyond the index show that it has given that up
     * and leads on.
     */
    public synchronized boolean isHeir() {
        boolean reached = heirIndex > 0 && stable.index >= heirIndex;
        boolean due = reached && stable.index == heirIndex;
        if (reached) {
            heirIndex = 0;
        }
        return due;
    }

    /** What was true of an earlier leader's log says nothing about this one's. */
    private boolean enter(long leaderTerm) {
        if (leaderTerm > term) {
            term = leaderTerm;
            stable = new LogPoint(0, 0);
            pushed = new LogPoint(0, 0);
            handedIndex = 0;
            heirIndex = 0;
        }
        return leaderTerm == term;
    }

    private Optional<LogPoint> next() {
        LogPoint point = pushed.index <= stable.index ? pushed : stable;
        if (point.index <= handedIndex) {
            return Optional.empty();
        }
        handedIndex = point.index;
        return Optional.of(point);
    }
}

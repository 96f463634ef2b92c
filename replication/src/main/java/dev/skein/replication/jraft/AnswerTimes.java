package dev.skein.replication.jraft;

import dev.skein.core.NodeId;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * How long other nodes take to answer heartbeats and requests for votes, and what that means for the timeouts of Raft groups. Those are made
 * for the way between nodes. When machines have too much to do, as in the seconds after a start of all nodes, answers take
 * longer than that: leaders would give up as soon as they were elected, and each new election is more to do. Thread-safe.
 */
public final class AnswerTimes {

    /** A leader keeps its lead as long as this many answers one after the other would take: it counts from when it asked, and asks again only when it was answered. */
    private static final int ANSWERS_PER_LEASE = 3;

    /** The most that a timeout is lengthened to, in milliseconds: as long as a client waits for a confirmed read. */
    public static final int TIMEOUT_MILLIS_MAX = 3_000;

    /** An answer that took longer says no more than this: a peer that stood still for a minute isn't slow for long after. */
    private static final long ANSWER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS_MAX) / ANSWERS_PER_LEASE;

    /** Each answer counts for one part in this many, so that a single late one changes nothing. */
    private static final int PARTS = 8;

    /** Who has asked nobody for so long knows nothing. */
    private static final long FORGOTTEN_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Responses that take this long on average are delayed by queues, not by distance. */
    private static final int OVERLOAD_MILLIS = 300;

    /** An overload comes in bursts, so it counts as lasting for this long after the last sign of it. */
    private static final long OVERLOAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanoTime;

    private final Function<NodeId, OptionalLong> responsiveUntilNanos;

    private volatile long overloadedUntilNanos;

    /** What other nodes say of the answers that they get. One entry for each node of the cluster. */
    private final Map<NodeId, Told> told = new ConcurrentHashMap<>();

    private record Told(int millis, long nanos) {}

    private long typicalNanos;
    private long answeredNanos;

    /** @param responsiveUntilNanos until when a peer counts as responsive; empty if it cannot lead now */
    public AnswerTimes(LongSupplier nanoTime, Function<NodeId, OptionalLong> responsiveUntilNanos) {
        this.responsiveUntilNanos = responsiveUntilNanos;
        this.nanoTime = nanoTime;
        this.answeredNanos = nanoTime.getAsLong();
        this.overloadedUntilNanos = answeredNanos;
    }

    /** The moment at which somebody is asked, for {@link #answered}. */
    public long askedNanos() {
        return nanoTime.getAsLong();
    }

    /** An answer came; also one that nobody waits for any more. */
    public synchronized void answered(long askedNanos) {
        long now = nanoTime.getAsLong();
        long tookNanos = Math.min(now - askedNanos, ANSWER_NANOS_MAX);
        long before = typicalNanos(now);
        typicalNanos = before + (tookNanos - before) / PARTS;
        answeredNanos = now;
        noteOverload(TimeUnit.NANOSECONDS.toMillis(typicalNanos));
    }

    private void noteOverload(long typicalMillis) {
        if (typicalMillis >= OVERLOAD_MILLIS) {
            overloadedUntilNanos = nanoTime.getAsLong() + OVERLOAD_NANOS;
        }
    }

    /**
     * Whether this node or a peer has recently had slow responses. Response times then jump by more than any average
     * predicts, so a late heartbeat alone is no evidence of a failure.
     */
    public boolean isOverloaded() {
        return overloadedUntilNanos - nanoTime.getAsLong() > 0;
    }

    /** How long an answer takes now, in milliseconds; 0 when nobody was asked lately. */
    public synchronized long typicalMillis() {
        return TimeUnit.NANOSECONDS.toMillis(typicalNanos(nanoTime.getAsLong()));
    }

    private long typicalNanos(long now) {
        return now - answeredNanos > FORGOTTEN_NANOS ? 0 : typicalNanos;
    }

    /** Another node says how long it waits for answers. A leader speaks again only when it has one, so its followers must know. */
    public void told(NodeId node, int millis) {
        told.put(node, new Told(millis, nanoTime.getAsLong()));
        noteOverload(millis);
    }

    /** How long a leader leads without an answer of most others: as long as was set, unless answers take too long for that. */
    public int leaseMillis(int setMillis) {
        return atLeast(setMillis, ANSWERS_PER_LEASE * typicalMillis());
    }

    /**
     * How long a silent leader counts as alive: as long as was set, unless it can't speak that often. It speaks again when its last word was answered,
     * which leaves half of what was set for the pause between two heartbeats.
     *
     * @param leader who may have said how long it waits for answers; null: nobody
     */
    public int silenceMillis(int setMillis, @Nullable NodeId leader) {
        Told last = leader == null ? null : told.get(leader);
        boolean counts = last != null && nanoTime.getAsLong() - last.nanos < FORGOTTEN_NANOS;
        return atLeast(setMillis, setMillis / 2 + Math.max(typicalMillis(), counts ? last.millis : 0));
    }

    /**
     * How long after its last heartbeat a leader is trusted because of an overload; 0 without one. While the leader's
     * node responds to other requests, the heartbeat is probably only queued. A node that is dead or cut off responds to
     * nothing.
     */
    public long overloadGraceNanos(NodeId leader, long sinceHeartbeatNanos) {
        OptionalLong untilNanos = isOverloaded() ? responsiveUntilNanos.apply(leader) : OptionalLong.empty();
        if (untilNanos.isEmpty()) {
            return 0;
        }
        long leftNanos = untilNanos.getAsLong() - nanoTime.getAsLong();
        return Math.min(sinceHeartbeatNanos + leftNanos, TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS_MAX));
    }

    private static int atLeast(int setMillis, long neededMillis) {
        return (int) Math.max(setMillis, Math.min(neededMillis, TIMEOUT_MILLIS_MAX));
    }
}

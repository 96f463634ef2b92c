package dev.skein.replication.group;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The node's wall clock, checked against the wall clocks of the other nodes. Every decision about time uses it: log
 * time, the expiry of messages and credentials, and the time of a ban.
 *
 * <p>A step of the wall clock against the monotonic clock is either an error or a correction (NTP, or a machine that
 * resumes from suspension). One node cannot tell them apart, so the other nodes decide. Until they confirm the step,
 * this clock continues from the time before it at the rate of the monotonic clock. A step is accepted when:
 *
 * <ul>
 *   <li>another node has the new time and none still has the old time; or
 *   <li>a majority of the nodes has had the new time for five minutes; or
 *   <li>no other node reports its clock.
 * </ul>
 *
 * <p>A clock that was wrong from the start shows no step. Until one other node has agreed with it, it is limited to the
 * range of the other clocks. The log is never consulted: an entry does not show how long ago it was written.
 *
 * <p>Thread-safe. Holds one reading per node, and drops it after 30 seconds. Event loops read it for every message, so
 * it takes no lock while the wall clock is steady.
 */
public final class ClusterClock implements TimeSource {

    /** A difference from the monotonic clock up to this is drift or scheduling, not a step. */
    static final long STEP_MILLIS = 200;

    /** Two clocks agree when they differ by at most this, beyond the round trip of the reading. */
    static final long AGREEMENT_MILLIS = 1_000;

    static final long READING_AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);
    static final long CONFIRMATION_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);
    static final long MAJORITY_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** How long the wall clock is accepted without the lock, if it does not step. */
    private static final long STEADY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final TimeSource machine;
    private final int nodesToAdvance;
    private final Map<NodeId, Reading> readings = new HashMap<>();

    // The accepted time at one instant of the monotonic clock.
    private long anchorMillis;
    private long anchorNanos;

    // How far the wall clock is ahead of the accepted time, and since when; 0 while the wall clock is accepted.
    private long stepMillis;
    private long stepNanos;

    // Whether another node has agreed with the accepted time.
    private boolean confirmed;

    // The anchor, while the accepted time is the wall clock and no reading limits it.
    private volatile @Nullable Anchor steady;

    /** A clock that starts at the machine's wall clock. */
    public ClusterClock(TimeSource machine) {
        this(machine, 2);
    }

    private ClusterClock(TimeSource machine, int nodesToAdvance) {
        this.machine = machine;
        this.nodesToAdvance = nodesToAdvance;
        this.anchorNanos = machine.nanoTime();
        this.anchorMillis = machine.wallMillis();
    }

    /** The clock of a gateway-only node. It stamps no log, so one other node is enough to move it forwards. */
    public static ClusterClock ofGateway(TimeSource machine) {
        return new ClusterClock(machine, 1);
    }

    /** The given clock if it is checked already, so that the parts of a node share one. */
    public static ClusterClock of(TimeSource time) {
        return time instanceof ClusterClock checked ? checked : new ClusterClock(time);
    }

    @Override
    public long wallMillis() {
        Anchor anchor = steady;
        if (anchor != null) {
            long elapsed = machine.nanoTime() - anchor.nanos();
            long wall = machine.wallMillis();
            if (elapsed < STEADY_NANOS && Math.abs(wall - anchor.millis() - millis(elapsed)) <= STEP_MILLIS) {
                return wall;
            }
        }
        return checkedMillis();
    }

    /**
     * Whether the true time may be later than this clock says: a majority of the known wall clocks is ahead of it, or
     * one is and no two clocks agree with it. A ban at such a time would miss the newest tokens.
     */
    public synchronized boolean mayBeBehind() {
        long now = checkedMillis();
        long nanos = machine.nanoTime();
        dropOldReadings(nanos);
        long ahead = LongStream.concat(
                        LongStream.of(machine.wallMillis()),
                        readings.values().stream().mapToLong(reading -> reading.atLeast(nanos)))
                .filter(millis -> millis > now + AGREEMENT_MILLIS)
                .count();
        boolean alone = !confirmed
                && readings.values().stream()
                                .filter(each -> each.agreesWith(now, nanos))
                                .count()
                        < 2;
        return awaitsConfirmation() || 2 * ahead > readings.size() + 1 || (alone && ahead > 0);
    }

    private synchronized long checkedMillis() {
        long nanos = machine.nanoTime();
        long accepted = follow(machine.wallMillis(), nanos);
        long checked = confirmed ? accepted : withinOtherClocks(accepted, nanos);
        steady = stepMillis == 0 && (confirmed || readings.isEmpty()) ? new Anchor(accepted, nanos) : null;
        return checked;
    }

    @Override
    public long nanoTime() {
        return machine.nanoTime();
    }

    /** The machine's wall clock, unchecked: what this node reports to the others. */
    public long machineMillis() {
        return machine.wallMillis();
    }

    /** Records the wall clock of another node, from the response to a request sent at {@code requestNanos}. */
    public synchronized void observe(NodeId node, long wallMillis, long requestNanos) {
        // A step that happened before this response must be dated before it.
        long nanos = machine.nanoTime();
        follow(machine.wallMillis(), nanos);
        steady = null;
        readings.merge(
                node,
                new Reading(wallMillis, requestNanos, nanos),
                (known, next) -> next.requestNanos() - known.requestNanos() >= 0 ? next : known);
    }

    /**
     * Whether the wall clock has just stepped forwards and some node has not been asked since. If the step is a
     * correction, a message stamped now would be old at once. True for at most two seconds per step.
     */
    public synchronized boolean awaitsConfirmation() {
        long nanos = machine.nanoTime();
        follow(machine.wallMillis(), nanos);
        return stepMillis > 0
                && nanos - stepNanos < CONFIRMATION_NANOS_MAX
                && readings.values().stream().anyMatch(reading -> reading.requestNanos() - stepNanos < 0);
    }

    /** Drops the readings of nodes that have left the cluster, so that they do not delay a step. */
    public synchronized void retainOnly(Collection<NodeId> members) {
        readings.keySet().retainAll(members);
    }

    /** How many other nodes have reported their clock in the last 30 seconds. */
    public synchronized int peers() {
        dropOldReadings(machine.nanoTime());
        return readings.size();
    }

    private long follow(long wall, long nanos) {
        long expected = anchorMillis + millis(nanos - anchorNanos);
        long step = wall - expected;
        if (Math.abs(step) > STEP_MILLIS) {
            if (stepMillis == 0 || Math.abs(step - stepMillis) > STEP_MILLIS) {
                stepNanos = nanos;
            }
            stepMillis = step;
            if (!isStepAccepted(expected, wall, nanos)) {
                return expected;
            }
            confirmed = false;
        }
        stepMillis = 0;
        anchorMillis = wall;
        anchorNanos = nanos;
        return wall;
    }

    private boolean isStepAccepted(long before, long after, long nanos) {
        dropOldReadings(nanos);
        int agree = 0;
        int object = 0;
        for (Reading reading : readings.values()) {
            if (reading.agreesWith(after, nanos)) {
                agree++;
            } else if (reading.agreesWith(before, nanos)) {
                object++;
            }
        }
        boolean majority = 2 * (agree + 1) > readings.size() + 1;
        return readings.isEmpty() || (agree > 0 && object == 0) || (majority && nanos - stepNanos >= MAJORITY_NANOS);
    }

    // Log time cannot go back. So one node is enough to hold this clock back, but it takes two to move it forwards.
    private long withinOtherClocks(long own, long nanos) {
        dropOldReadings(nanos);
        if (readings.isEmpty()) {
            return own;
        }
        long earliest = Long.MAX_VALUE;
        long latest = Long.MIN_VALUE;
        for (Reading reading : readings.values()) {
            if (reading.agreesWith(own, nanos)) {
                // A response that was delayed for long agrees with almost any clock.
                confirmed |= reading.isPrecise();
                return own;
            }
            earliest = Math.min(earliest, reading.atLeast(nanos));
            latest = Math.max(latest, reading.atLeast(nanos));
        }
        return Math.min(latest, readings.size() >= nodesToAdvance ? Math.max(own, earliest) : own);
    }

    private void dropOldReadings(long nanos) {
        readings.values().removeIf(reading -> nanos - reading.responseNanos() > READING_AGE_NANOS_MAX);
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }

    private record Anchor(long millis, long nanos) {}

    /** Another node's wall clock, read at some instant between the request and the response. */
    private record Reading(long wallMillis, long requestNanos, long responseNanos) {

        long atLeast(long nanos) {
            return wallMillis + millis(nanos - responseNanos);
        }

        boolean agreesWith(long timeMillis, long nanos) {
            long atMost = wallMillis + millis(nanos - requestNanos);
            return timeMillis >= atLeast(nanos) - AGREEMENT_MILLIS && timeMillis <= atMost + AGREEMENT_MILLIS;
        }

        boolean isPrecise() {
            return millis(responseNanos - requestNanos) <= AGREEMENT_MILLIS;
        }
    }
}

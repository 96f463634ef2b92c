package dev.skein.replication.jraft.stream;

import dev.skein.proto.replication.v1.NodeLatency;
import dev.skein.replication.disk.DiskFitness;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures this node's syncs and its round trip to a majority, and decides whether it is too slow to be a good leader.
 * It is when most other nodes are much faster, so an overload of the whole cluster moves nothing. A long round trip
 * must also be unusual for this node, because a home region may be far from the others on purpose.
 *
 * <p>The links' timer updates it, and any thread reads the result.
 */
public final class LatencyWatch {

    private static final Logger log = LoggerFactory.getLogger(LatencyWatch.class);

    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The verdict changes after so many periods in a row that contradict it. */
    static final int PERIODS_TO_CHANGE = 10;

    private static final int SYNC_FACTOR = 4;
    private static final int SYNC_EXCESS_MILLIS = 150;
    private static final int QUORUM_FACTOR = 2;
    private static final int QUORUM_EXCESS_MILLIS = 200;

    /** The usual round trip falls at once, but rises only by 360 ms an hour. */
    private static final double USUAL_RISE_MILLIS_PER_PERIOD = 0.1;

    private final DiskFitness disk;
    private volatile Optional<NodeLatency> own = Optional.empty();
    private long sampledNanos;
    private double usualQuorumMillis = Double.MAX_VALUE;
    private int peerCount;
    private int contradictions;

    public LatencyWatch(DiskFitness disk, long nowNanos) {
        this.disk = disk;
        this.sampledNanos = nowNanos;
    }

    /** What this node reports to its peers; empty before the first period has ended. */
    Optional<NodeLatency> own() {
        return own;
    }

    public boolean isSlow() {
        return own.filter(NodeLatency::getSlow).isPresent();
    }

    public void tick(Collection<PeerLink> peers, long nowNanos) {
        if (nowNanos - sampledNanos < PERIOD_NANOS) {
            return;
        }
        sampledNanos = nowNanos;
        List<OptionalLong> roundTrips = new ArrayList<>();
        List<NodeLatency> others = new ArrayList<>();
        for (PeerLink peer : peers) {
            roundTrips.add(peer.sampleRoundTripNanos(nowNanos));
            peer.latency().ifPresent(others::add);
        }
        sample(roundTrips, others);
    }

    /** Ends a period. Each peer has an element in the first list, which is empty if the peer is unreachable. */
    void sample(List<OptionalLong> roundTripNanos, List<NodeLatency> others) {
        int syncMillis = disk.syncMillis();
        int quorumMillis = quorumMillis(roundTripNanos);
        if (roundTripNanos.size() != peerCount) {
            peerCount = roundTripNanos.size();
            usualQuorumMillis = Double.MAX_VALUE;
        }
        if (quorumMillis > 0) {
            usualQuorumMillis = Math.min(quorumMillis, usualQuorumMillis + USUAL_RISE_MILLIS_PER_PERIOD);
        }
        boolean slowDisk = most(others, other -> isSlowerSync(syncMillis, other.getSyncMillis()));
        boolean slowLinks = isSlowerQuorum(quorumMillis, usualQuorumMillis)
                && most(others, other -> isSlowerQuorum(quorumMillis, other.getQuorumMillis()));
        NodeLatency latency = NodeLatency.newBuilder()
                .setSyncMillis(syncMillis)
                .setQuorumMillis(quorumMillis)
                .setSlow(verdict(slowDisk || slowLinks))
                .build();
        logChange(latency);
        own = Optional.of(latency);
    }

    private boolean verdict(boolean slowNow) {
        contradictions = slowNow == isSlow() ? 0 : contradictions + 1;
        if (contradictions < PERIODS_TO_CHANGE) {
            return isSlow();
        }
        contradictions = 0;
        return slowNow;
    }

    private void logChange(NodeLatency latency) {
        if (latency.getSlow() && !isSlow()) {
            log.warn(
                    "this node is much slower than the others, with {} ms for a sync and {} ms to a majority:"
                            + " transferring leadership; check the disk and the network",
                    latency.getSyncMillis(),
                    latency.getQuorumMillis());
        } else if (!latency.getSlow() && isSlow()) {
            log.info("this node is no longer slower than the others, and can lead again");
        }
    }

    /** At least 1, or 0 without a majority. */
    private static int quorumMillis(List<OptionalLong> roundTripNanos) {
        int peersNeeded = (roundTripNanos.size() + 1) / 2;
        long[] sorted = roundTripNanos.stream()
                .flatMapToLong(OptionalLong::stream)
                .sorted()
                .toArray();
        return peersNeeded == 0 || sorted.length < peersNeeded
                ? 0
                : (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(sorted[peersNeeded - 1]));
    }

    private static boolean isSlowerSync(int millis, int than) {
        return millis >= (long) SYNC_FACTOR * than && millis - than >= SYNC_EXCESS_MILLIS;
    }

    private static boolean isSlowerQuorum(int millis, double than) {
        return than > 0 && millis >= QUORUM_FACTOR * than && millis - than >= QUORUM_EXCESS_MILLIS;
    }

    private static boolean most(List<NodeLatency> others, Predicate<NodeLatency> test) {
        return 2 * others.stream().filter(test).count() > others.size();
    }
}

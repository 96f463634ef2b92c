package dev.skein.router.gossip;

import dev.skein.proto.gossip.v1.MeasuredRtt;
import dev.skein.proto.gossip.v1.MemberRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * This node's own record. Every heartbeat raises the version; the facts version follows only when something changed. What
 * routing needs (leaders, draining, suspects) changes at once, what only people read at most once per interval. A change that
 * is only {@link Noise} waits for {@value #NOISE_INTERVALS} intervals: each change sends the record to every node.
 */
final class SelfRecord {

    private static final int NOISE_INTERVALS = 30;

    private final SelfIdentity identity;
    private final long slowIntervalNanos;
    private MemberRecord record;
    private MemberRecord urgent;
    private MemberRecord slow;
    private long slowSinceNanos;
    private boolean left;

    SelfRecord(SelfIdentity identity, long incarnation, Duration slowInterval) {
        this.identity = identity;
        this.slowIntervalNanos = slowInterval.toNanos();
        this.urgent = MemberRecord.getDefaultInstance();
        this.slow = MemberRecord.getDefaultInstance();
        this.record = MemberRecord.newBuilder()
                .setIncarnation(Math.max(1, incarnation))
                .build();
    }

    /** The record as of the last heartbeat. */
    MemberRecord record() {
        return record;
    }

    /** One heartbeat. */
    void beat(SelfFacts facts, List<MeasuredRtt> rtts, Collection<String> suspects, int members, long nowNanos) {
        long version = record.getVersion() + 1;
        MemberRecord newUrgent = urgentFacts(facts.said(), suspects);
        MemberRecord newSlow = slowFacts(facts.said(), rtts);
        boolean changed = version == 1
                || !newUrgent.equals(urgent)
                || isDue(newSlow, (nowNanos - slowSinceNanos) / GossipConfig.slowIntervals(members));
        if (!changed) {
            record = record.toBuilder().setVersion(version).build();
            return;
        }
        urgent = newUrgent;
        slow = newSlow;
        slowSinceNanos = nowNanos;
        record = urgent.toBuilder()
                .mergeFrom(slow)
                .setIncarnation(record.getIncarnation())
                .setVersion(version)
                .setFactsVersion(version)
                .build();
    }

    private boolean isDue(MemberRecord newSlow, long ageNanos) {
        return ageNanos >= slowIntervalNanos
                && !newSlow.equals(slow)
                && (ageNanos >= NOISE_INTERVALS * slowIntervalNanos || !Noise.explains(slow, newSlow));
    }

    /**
     * The record for a peer that has these facts. Its facts version is 0, so a peer that has lost them, of any release,
     * learns who calls and replaces it with the whole record as soon as it gets that.
     */
    MemberRecord abridged() {
        return record.toBuilder()
                .setFactsVersion(0)
                .clearReplicas()
                .clearShardsLed()
                .clearRtts()
                .clearVitals()
                .build();
    }

    /** Outbids a past of this node that claims a later start (its clock was ahead then). */
    void outbid(long incarnation) {
        record = record.toBuilder().setIncarnation(incarnation + 1).build();
    }

    /** From the next heartbeat on the record says goodbye. */
    void leave() {
        left = true;
    }

    private MemberRecord urgentFacts(MemberRecord facts, Collection<String> suspects) {
        return MemberRecord.newBuilder()
                .setNode(identity.node())
                .setRegion(identity.region())
                .setZone(identity.zone())
                .setPeerAddress(identity.peerAddress())
                .setClientAddress(identity.clientAddress())
                .setRouterOnly(identity.routerOnly())
                .setGateway(facts.getGateway())
                .setOverloaded(facts.getOverloaded())
                .setDraining(facts.getDraining())
                .setShedding(facts.getShedding())
                .setQuarantined(facts.getQuarantined())
                .setFallsBehind(facts.getFallsBehind())
                .setLeft(left)
                .setEdgeAddress(facts.getEdgeAddress())
                .setEdgeListed(facts.getEdgeListed())
                .setEdgePath(facts.getEdgePath())
                .addAllShardsLed(facts.getShardsLedList())
                .addAllSuspects(suspects)
                .build();
    }

    private static MemberRecord slowFacts(MemberRecord facts, List<MeasuredRtt> rtts) {
        MemberRecord.Builder slow = MemberRecord.newBuilder();
        if (facts.hasVitals()) {
            slow.setVitals(facts.getVitals());
        }
        return slow.setLoadPercent(facts.getLoadPercent())
                .setSessions(facts.getSessions())
                .setSessionsMax(facts.getSessionsMax())
                .setTakesPerSecond(facts.getTakesPerSecond())
                // Whole MiB: smaller changes are noise that would be told to everyone.
                .setRssBytes(facts.getRssBytes() >> 20 << 20)
                .setDisk(facts.getDisk())
                .setScrub(facts.getScrub())
                .addAllRtts(rtts)
                .addAllReplicas(facts.getReplicasList())
                .build();
    }
}

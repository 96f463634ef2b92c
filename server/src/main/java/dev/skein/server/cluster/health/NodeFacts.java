package dev.skein.server.cluster.health;

import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.gossip.v1.NodeVitals;
import dev.skein.proto.gossip.v1.ReplicaSummary;
import dev.skein.proto.gossip.v1.ShardLed;
import dev.skein.replication.CatchUpReport;
import dev.skein.replication.ReplicaReport;
import dev.skein.replication.ReplicaRole;
import dev.skein.replication.Replication;
import dev.skein.replication.ShardReplica;
import dev.skein.server.config.EdgeConfig;
import dev.skein.server.config.NodeEntry;
import dev.skein.server.runtime.NodeContext;
import java.util.IdentityHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** What this node tells others about itself. Made anew at each call from the parts' own snapshots; any thread. */
public final class NodeFacts implements Supplier<MemberRecord> {

    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final NodeEntry self;
    private final boolean gateway;
    private final boolean edgeListed;
    private final String edgePath;
    private final int sessionsMax;
    private final int takesPerSecond;
    private final Replication replication;
    private final Load load;
    private final TimeSource time;
    private volatile IntSupplier sessions = () -> 0;
    private volatile Supplier<NodeVitals> vitals = NodeVitals::getDefaultInstance;
    private volatile DoubleSupplier subscriptions = () -> 0;
    private volatile boolean draining;
    private volatile String edgeAddress = "";
    private volatile boolean shedding;
    private volatile Shards shards = new Shards(OptionalLong.empty(), MemberRecord.getDefaultInstance());
    private volatile Resting resting = new Resting(0, Map.of());

    /** The summaries of the replicas, which are reused while all of them rest. */
    private record Shards(OptionalLong revision, MemberRecord record) {}

    /** Those of the replicas that rest while others do not, which are reused within one period. */
    private record Resting(long period, Map<ShardReplica, MemberRecord> summaries) {}

    public NodeFacts(NodeContext context, Replication replication, Load load) {
        this.self = context.self();
        this.gateway = context.config().node().isGateway();
        this.edgeListed =
                context.config().node().edge().filter(EdgeConfig::isListed).isPresent();
        this.edgePath =
                context.config().node().edge().map(EdgeConfig::pathPrefix).orElse("");
        this.sessionsMax = context.config().node().sessionsMax();
        this.takesPerSecond = context.config().node().shedding().takesPerSecond();
        this.replication = replication;
        this.load = load;
        this.time = context.time();
    }

    /** Where sessions are counted, once there is such a place. */
    public void countSessionsWith(IntSupplier counter) {
        sessions = counter;
    }

    /** Where the used fraction of the fan-out's limits comes from. */
    public void measureFanoutWith(DoubleSupplier utilization) {
        subscriptions = utilization;
    }

    private double fill() {
        return Math.max((double) sessions.getAsInt() / sessionsMax, subscriptions.getAsDouble());
    }

    /** Where its metrics for the console come from. */
    public void vitalsFrom(Supplier<NodeVitals> source) {
        vitals = source;
    }

    /** Where browsers and phones reach it, once they do. */
    public void edgeAt(String address) {
        edgeAddress = address;
    }

    /** The input of an autoscaler, from 0 to 1; see {@link Load#utilization}. */
    public double utilization() {
        return load.utilization(fill());
    }

    void draining(boolean on) {
        draining = on;
    }

    void shedding(boolean on) {
        shedding = on;
    }

    @Override
    public MemberRecord get() {
        MemberRecord.Builder record = withoutReplicas();
        if (!gateway) {
            add(replication.controlReport(), true, CatchUpReport.NONE, record);
        }
        return record.mergeFrom(shards()).build();
    }

    private MemberRecord shards() {
        OptionalLong revision = replication.restingRevision();
        Shards known = shards;
        if (revision.isEmpty() || !revision.equals(known.revision())) {
            known = new Shards(revision, summarise());
            shards = known;
        }
        return known.record();
    }

    private MemberRecord summarise() {
        long period = time.nanoTime() / REUSE_NANOS;
        Resting before = resting;
        Map<ShardReplica, MemberRecord> kept =
                new IdentityHashMap<>(before.summaries().size());
        MemberRecord.Builder all = MemberRecord.newBuilder();
        for (ShardReplica replica : replication.replicas()) {
            boolean rests = replica.isResting();
            MemberRecord summary =
                    rests && before.period() == period ? before.summaries().get(replica) : null;
            if (summary == null) {
                MemberRecord.Builder one = MemberRecord.newBuilder();
                add(replica.report(), replica.isWhole(), replica.catchUpReport(), one);
                summary = one.build();
            }
            if (rests) {
                kept.put(replica, summary);
            }
            summary.getReplicasList().forEach(all::addReplicas);
            summary.getShardsLedList().forEach(all::addShardsLed);
        }
        resting = new Resting(period, kept);
        return all.build();
    }

    /** Much cheaper than the whole record. */
    MemberRecord.Builder withoutReplicas() {
        int count = sessions.getAsInt();
        return MemberRecord.newBuilder()
                .setNode(self.id().value())
                .setRegion(self.region())
                .setZone(self.zone())
                .setPeerAddress(self.peer())
                .setClientAddress(self.client())
                .setLoadPercent(load.percent(fill()))
                .setOverloaded(load.overloaded(fill()))
                .setDraining(draining)
                .setQuarantined(replication.quarantined().orElse(""))
                .setDisk(replication.disk().text())
                .setFallsBehind(!replication.disk().takesEntries())
                .setScrub(replication.scrubbed().text())
                .setSessions(count)
                .setEdgeAddress(edgeAddress)
                .setEdgeListed(edgeListed && edgePath.isEmpty())
                .setEdgePath(edgePath)
                .setSessionsMax(sessionsMax)
                .setTakesPerSecond(takesPerSecond)
                .setShedding(shedding)
                .setGateway(gateway)
                .setVitals(vitals.get())
                .setRssBytes(load.rssBytes());
    }

    private static void add(ReplicaReport report, boolean whole, CatchUpReport catchUp, MemberRecord.Builder record) {
        String group = report.shard().group();
        boolean leads = report.role() == ReplicaRole.LEADER;
        if (leads) {
            record.addShardsLed(ShardLed.newBuilder().setGroup(group).setTerm(report.term()));
        }
        ReplicaSummary.Builder replica = ReplicaSummary.newBuilder()
                .setGroup(group)
                .setRole(report.role().name().toLowerCase(Locale.ROOT))
                .setLastIndex(report.lastIndex())
                .setAppliedIndex(report.appliedIndex())
                .setCommittedIndex(report.committedIndex())
                .setDigest(report.digest())
                .setFenced(report.fenced().orElse(""))
                .setTerm(report.term())
                .setIncomplete(!whole)
                .setEntriesMissing(catchUp.entriesMissing())
                .setFetchBytesPerSecond(catchUp.bytesPerSecond())
                .setFetchSource(catchUp.source().map(NodeId::value).orElse(""));
        if (leads) {
            replica.setFirstIndex(report.firstIndex())
                    .addAllVoters(report.voters().stream().map(NodeId::value).toList());
        }
        record.addReplicas(replica);
    }
}

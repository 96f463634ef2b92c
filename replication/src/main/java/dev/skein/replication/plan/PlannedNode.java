package dev.skein.replication.plan;

import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.plan.NodeCondition.Health;
import java.util.ArrayList;
import java.util.List;

/** A storage node during one planning run. {@link PlannedShard} keeps its counts up to date. */
final class PlannedNode {

    final NodeRecord record;
    final PlannedRegion region;
    final NodeCondition condition;
    final boolean leaving;
    final boolean draining;

    /** Its replicas, as planned so far. */
    final List<PlannedShard> shards = new ArrayList<>();

    /** Replicas and leaders by {@link PlannedShard#namespace}. */
    final int[] replicasOf;

    final int[] leadersOf;

    int leaders;
    long bytes;
    private long bytesMax = Long.MAX_VALUE;

    PlannedNode(NodeRecord record, PlannedRegion region, NodeCondition condition, Status status, int namespaces) {
        this.record = record;
        this.region = region;
        this.condition = condition;
        this.leaving = status == Status.LEAVING;
        this.draining = status == Status.DRAINING;
        this.replicasOf = new int[namespaces];
        this.leadersOf = new int[namespaces];
    }

    String id() {
        return record.getNode();
    }

    String zone() {
        return record.getZone();
    }

    boolean sharesZoneWith(PlannedNode other) {
        return region == other.region && zone().equals(other.zone());
    }

    boolean isAlive() {
        return condition.health() == Health.ALIVE;
    }

    /** The nodes of a lost region do not count as dead: it is expected back, or the operator removes it. */
    boolean isDead() {
        return condition.health() == Health.DEAD && !region.isLost();
    }

    /** Whether it may keep its replicas. */
    boolean stays() {
        return !leaving && !isDead();
    }

    /** Whether it takes part in balancing. */
    boolean isActive() {
        return isAlive() && !leaving && !draining;
    }

    /** Fixes the disk limit. Called once, when the present replicas have been counted. */
    void limitDisk() {
        bytesMax = condition.bytesMax(bytes);
    }

    boolean hasRoomFor(PlannedShard shard) {
        return shards.size() < Planner.replicasMax(record) && hasSpaceFor(shard.bytes);
    }

    boolean hasSpaceFor(long moreBytes) {
        return bytes + moreBytes <= bytesMax;
    }

    /** What the operator has asked of a node. */
    enum Status {
        SERVING,
        DRAINING,
        LEAVING
    }
}

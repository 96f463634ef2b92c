package dev.skein.replication;

import dev.skein.core.ShardId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Sizes and liveness, as the storage nodes reported them.
 *
 * @param shardBytes estimated bytes of one replica of each shard; a shard without a reporting replica is absent
 * @param disks the disks of the nodes that reported one
 * @param down nodes that did not report, including the dead ones and those of lost regions
 * @param dead nodes whose replicas are to be replaced; never those of a region that is lost as a whole
 */
public record ClusterLoad(Map<ShardId, Long> shardBytes, Map<String, Disk> disks, Set<String> down, Set<String> dead) {

    /** No sizes are known, and every node counts as up. */
    public static final ClusterLoad UNKNOWN = new ClusterLoad(Map.of(), Map.of(), Set.of(), Set.of());

    public ClusterLoad {
        // Map.copyOf probes linearly, which takes seconds for 10,000 shards with adjacent hash codes.
        shardBytes = Collections.unmodifiableMap(new HashMap<>(shardBytes));
        disks = Map.copyOf(disks);
        down = Set.copyOf(down);
        dead = Set.copyOf(dead);
    }

    /**
     * The file system of a node's data directory.
     *
     * @param degraded it is stalled or nearly full, so the node should get no more replicas
     */
    public record Disk(long totalBytes, long freeBytes, boolean degraded) {}
}

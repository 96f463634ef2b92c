package dev.skein.replication.plan;

import dev.skein.core.ShardId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The planner's inputs that are not in the control state.
 *
 * @param nodes by node id; a missing node is {@link NodeCondition#ALIVE}
 * @param shardBytes the size of one replica of each shard; a missing shard is empty
 * @param homes new homes for shards of namespaces with an automatic home; a missing shard keeps its home
 * @param moving shards whose last move has not finished; the planner picks others where it has a choice
 */
public record Conditions(
        Map<String, NodeCondition> nodes,
        Map<ShardId, Long> shardBytes,
        Map<ShardId, ShardHome> homes,
        Set<ShardId> moving) {

    /** Nothing was observed: every node is alive and every shard is empty. */
    public static final Conditions NONE = new Conditions(Map.of(), Map.of(), Map.of(), Set.of());

    public Conditions {
        nodes = Map.copyOf(nodes);
        // Shards have consecutive hash codes, for which the linear probing of Map.copyOf takes quadratic time.
        shardBytes = Collections.unmodifiableMap(new HashMap<>(shardBytes));
        homes = Collections.unmodifiableMap(new HashMap<>(homes));
        moving = Collections.unmodifiableSet(new HashSet<>(moving));
    }

    /** The same, once the nodes that are expected back have returned. */
    public Conditions withoutOutages() {
        Map<String, NodeCondition> lasting = new HashMap<>(nodes);
        lasting.values().removeIf(node -> node.health() == NodeCondition.Health.UNREACHABLE);
        return new Conditions(lasting, shardBytes, homes, moving);
    }

    /** The condition of a node. */
    public NodeCondition node(String id) {
        return nodes.getOrDefault(id, NodeCondition.ALIVE);
    }
}

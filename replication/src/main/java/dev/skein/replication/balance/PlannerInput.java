package dev.skein.replication.balance;

import dev.skein.core.ShardId;
import dev.skein.replication.ClusterLoad;
import dev.skein.replication.plan.Conditions;
import dev.skein.replication.plan.NodeCondition;
import dev.skein.replication.plan.NodeCondition.Health;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Turns the nodes' reports into the planner's input. */
public final class PlannerInput {

    private PlannerInput() {}

    /** @param moving shards whose last move has not finished */
    public static Conditions of(ClusterLoad load, Set<ShardId> moving) {
        Map<String, NodeCondition> nodes = new HashMap<>();
        load.disks()
                .forEach((node, disk) ->
                        nodes.put(node, new NodeCondition(Health.ALIVE, disk.totalBytes(), disk.freeBytes())));
        load.down().forEach(node -> nodes.put(node, NodeCondition.of(Health.UNREACHABLE)));
        load.dead().forEach(node -> nodes.put(node, NodeCondition.of(Health.DEAD)));
        return new Conditions(nodes, load.shardBytes(), Map.of(), moving);
    }
}

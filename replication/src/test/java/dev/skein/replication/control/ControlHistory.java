package dev.skein.replication.control;

import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Seeded clusters and the commands of their operators: creations, changes of goal and home, drains, moves, joins. */
final class ControlHistory {

    static final List<String> REGIONS = List.of("us", "eu", "ap", "sa");

    private final Random random;
    private final List<NodeRecord> founders = new ArrayList<>();
    private int nodes;

    ControlHistory(long seed) {
        random = new Random(seed);
        for (int count = 3 + random.nextInt(14); count > 0; count--) {
            founders.add(node());
        }
    }

    ControlState birth() {
        return ControlBirth.of("test", founders, REGIONS).state();
    }

    ControlCommand next() {
        ControlCommand.Builder command =
                ControlCommand.newBuilder().setCommandId(random.nextLong()).setTimeMs(1_000);
        String namespace = "n" + random.nextInt(6);
        String node = "node-" + random.nextInt(nodes);
        switch (random.nextInt(8)) {
            case 0 -> command.getCreateNamespaceBuilder().setName(namespace);
            case 1 ->
                command.getCreateNamespaceBuilder()
                        .setName(namespace)
                        .setShards(1 + random.nextInt(12))
                        .setSurvivalGoalValue(1 + random.nextInt(2))
                        .setHomeRegion(region())
                        .setVoters(List.of(0, 3, 5).get(random.nextInt(3)));
            case 2 -> command.getAlterNamespaceBuilder().setName(namespace).setHomeRegion(region());
            case 3 -> command.getAlterNamespaceBuilder().setName(namespace).setSurvivalGoalValue(1 + random.nextInt(2));
            case 4 -> command.getSetDrainingBuilder().setNode(node).setDraining(random.nextBoolean());
            case 5 -> command.getMoveReplicasBuilder().setNode(node);
            case 6 -> command.getRemoveNodeBuilder().setNode(node);
            default -> command.getRegisterNodeBuilder().setNode(node());
        }
        return command.build();
    }

    private NodeRecord node() {
        return NodeRecord.newBuilder()
                .setNode("node-" + nodes++)
                .setRegion(region())
                .setZone("z" + random.nextInt(4))
                .setPeerAddress("127.0.0.1:1")
                .build();
    }

    private String region() {
        return REGIONS.get(random.nextInt(REGIONS.size()));
    }
}

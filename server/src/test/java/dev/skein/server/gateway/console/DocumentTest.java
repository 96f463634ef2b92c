package dev.skein.server.gateway.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.admin.v1.BalancerState;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.MovePhase;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.ShardMove;
import dev.skein.proto.admin.v1.StatusResponse;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

class DocumentTest {

    @Test
    void aRegionsHealthIsThatOfItsStorageNodes() {
        assertEquals("healthy", health("alive", "left"));
        assertEquals("lost", health("dead", "alive"));
    }

    @Test
    void listsTheFirstMovesAndCountsAll() {
        ShardMove move = ShardMove.newBuilder()
                .setNamespace("chat")
                .setShard(3)
                .setPhase(MovePhase.MOVE_PHASE_COPYING)
                .build();
        JsonNode balancer = written(StatusResponse.newBuilder()
                        .setBalancer(BalancerStatus.newBuilder()
                                .setState(BalancerState.BALANCER_STATE_MOVING)
                                .setMovesRunning(300)
                                .addAllMoves(Collections.nCopies(256, move))))
                .get("balancer");

        assertEquals("moving", balancer.get("state").asString());
        assertEquals(300, balancer.get("running").asInt());
        assertEquals(32, balancer.get("moves").size());
        assertEquals("chat/3", balancer.at("/moves/0/shard").asString());
        assertEquals("copying", balancer.at("/moves/0/phase").asString());
    }

    private static String health(String storage, String gateway) {
        NodeStatus.Builder node = NodeStatus.newBuilder().setRegion("us");
        return written(StatusResponse.newBuilder()
                        .addNodes(node.setNode("a").setState(storage).build())
                        .addNodes(node.setNode("g").setState(gateway).setGateway(true)))
                .at("/regions/0/health")
                .asString();
    }

    private static JsonNode written(StatusResponse.Builder builder) {
        StatusResponse status = builder.build();
        Document document = new Document(status, List.of(), new NodeFigures(status, List.of()));
        return new ObjectMapper().valueToTree(document.write(0, Map.of(), List.of()));
    }
}

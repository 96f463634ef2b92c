package dev.skein.router.gossip;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.router.detect.Verdict;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GatewayChurnTest {

    @Test
    void gatewaysThatComeAndGoLeaveNoTraceAndAreNotRevivedByLaterOnes() {
        GossipWorld world = new GossipWorld(1).with(List.of("a"), List.of("us", "eu"));
        SelfFacts gateway = new SelfFacts(
                "cluster-1", MemberRecord.newBuilder().setGateway(true).build());
        for (int i = 0; i < 12; i++) {
            GossipWorld.SimNode node = world.start("gw-" + i, "us");
            node.facts = gateway;
            world.run(Duration.ofSeconds(20));
            assertTrue(world.node("eu-a").sees(node.name, Verdict.ALIVE));
            assertFalse(node.knows("gw-" + (i - 2)), node.name);
            if (i % 2 == 0) {
                node.leave();
            } else {
                node.killed = true;
            }
        }

        world.run(Duration.ofSeconds(60));

        world.running()
                .forEach(node ->
                        assertEquals(2, node.core.members(world.nanoTime()).size()));
    }
}

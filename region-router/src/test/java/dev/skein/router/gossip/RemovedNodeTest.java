package dev.skein.router.gossip;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.router.detect.Verdict;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RemovedNodeTest {

    @Test
    void aStoppedNodeIsForgottenOnlyIfItWasRemoved() {
        GossipWorld world = new GossipWorld(1).with(List.of("a", "b"), List.of("us", "eu"));
        world.run(Duration.ofSeconds(10));
        world.running().forEach(node -> node.core.follow(List.of(), Set.of("us-a", "us-b", "eu-a")));
        world.run(Duration.ofSeconds(20));
        assertTrue(world.node("us-a").sees("eu-b", Verdict.ALIVE));

        world.node("eu-a").killed = true;
        world.node("eu-b").killed = true;
        world.run(Duration.ofSeconds(60));

        assertTrue(world.node("us-a").sees("eu-a", Verdict.DEAD));
        assertFalse(world.node("us-a").knows("eu-b"));
    }
}

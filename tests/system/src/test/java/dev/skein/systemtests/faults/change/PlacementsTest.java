package dev.skein.systemtests.faults.change;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.ShardPlacement;
import java.util.List;
import org.junit.jupiter.api.Test;

class PlacementsTest {

    @Test
    void aNewNodeNeedsItsShareRoundedDown() {
        Placements before = shardsOn("a", "a", "a", "a", "b", "b", "b", "b");

        assertEquals(4, before.spread(List.of("a", "b", "c")));
        assertEquals(2, before.movesToBalance(List.of("a", "b", "c")));
        assertEquals(0, before.movesToBalance(List.of("a", "b")));
    }

    @Test
    void anOverfullNodeHasToGiveUpItsExcess() {
        assertEquals(3, shardsOn("a", "a", "a", "a", "a").movesToBalance(List.of("a", "b", "c")));
    }

    @Test
    void aSwapCountsAsTwoMoves() {
        assertEquals(2, shardsOn("b", "a", "c").copiedSince(shardsOn("a", "b", "c")));
    }

    private static Placements shardsOn(String... nodes) {
        Namespace.Builder namespace = Namespace.newBuilder();
        for (int shard = 0; shard < nodes.length; shard++) {
            namespace.addPlacements(ShardPlacement.newBuilder().setShard(shard).addVoters(nodes[shard]));
        }
        return new Placements(List.of(namespace.build()));
    }
}

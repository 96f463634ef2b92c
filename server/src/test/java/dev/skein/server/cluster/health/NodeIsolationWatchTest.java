package dev.skein.server.cluster.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.TimeSource;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.gossip.v1.ShardLed;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeIsolationWatchTest {

    private static final List<String> NODES = List.of("a", "b", "c");

    private final List<Boolean> told = new ArrayList<>();
    private List<String> unheard = List.of();
    private String leader = "b";
    private long nowMillis;
    private final NodeIsolationWatch watch = new NodeIsolationWatch(
            "control/0",
            () -> new NodeIsolationWatch.View(
                    NODES, NODES.stream().map(this::member).toList(), unheard),
            () -> false,
            new TimeSource() {
                @Override
                public long wallMillis() {
                    return nowMillis;
                }

                @Override
                public long nanoTime() {
                    return nowMillis * 1_000_000;
                }
            },
            told::add);

    @Test
    void reportsTheLossOfBothPeersRepeatedlyAndItsEndOnce() {
        pass(1_000);
        unheard = List.of("b", "c");
        pass(900);
        assertEquals(List.of(), told);
        pass(10_100);
        assertEquals(List.of(true, true), told);

        unheard = List.of("c");
        pass(20_000);
        assertEquals(List.of(true, true, false), told);
    }

    @Test
    void aNodeThatLeadsAShardKeepsItsClients() {
        leader = "a";
        unheard = List.of("b", "c");
        pass(60_000);

        assertEquals(List.of(), told);
    }

    @Test
    void aStartingNodeGivesTheOthersTimeToStart() {
        unheard = List.of("b", "c");
        pass(15_000);
        assertEquals(List.of(), told);
        pass(1_000);
        assertEquals(List.of(true), told);
    }

    private void pass(int millis) {
        for (int i = 0; i < millis; i += 100) {
            nowMillis += 100;
            watch.run();
        }
    }

    private MemberView member(String node) {
        MemberRecord.Builder record = MemberRecord.newBuilder().setNode(node);
        if (node.equals(leader)) {
            record.addShardsLed(ShardLed.newBuilder().setGroup("default/0"));
        }
        return new MemberView(record.build(), MemberState.ALIVE, 0);
    }
}

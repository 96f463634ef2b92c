package dev.skein.replication.jraft.rpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Execution(ExecutionMode.CONCURRENT)
class SlowLinkIT {

    @Test
    void anEntryThatOutlastsEveryTimeoutCrossesASlowLinkOnce() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected().group("g", 60_000, 600)) {
            LinkedNodes.Member leader = nodes.member(0);
            LinkedNodes.Member far = nodes.member(1);
            nodes.elect(leader, "g");
            assertEquals(leader, nodes.leader("g"));
            WireProxy wire = leader.wires.get(far.id);
            wire.narrow(200_000);
            byte[] noise = new byte[600_000];
            new Random(1).nextBytes(noise);
            String entry = Base64.getEncoder().encodeToString(noise);

            LinkedNodes.propose(leader.replica("g"), entry);

            eventually("applied", () -> far.machine("g").applied.equals(List.of(entry)));
            assertTrue(wire.carried() < 1.2 * entry.length(), () -> wire.carried() + " bytes");
        }
    }

    @Test
    @Tag("slow")
    void peersLearnThatANodesDiskIsSlowAndThatItHasRecovered() throws Exception {
        try (LinkedNodes nodes = LinkedNodes.three().connected()) {
            LinkedNodes.Member slow = nodes.member(0);

            slow.disk.syncMillis = 300;
            eventually("slow", () -> nodes.members.stream().allMatch(member -> member.links.isSlow(slow.id)));
            assertFalse(slow.links.isSlow(nodes.member(1).id));
            assertTrue(nodes.member(1).links.mayLead(slow.id), "it can still take over in an emergency");

            slow.disk.syncMillis = 0;
            eventually("recovered", () -> nodes.members.stream().noneMatch(member -> member.links.isSlow(slow.id)));
        }
    }
}

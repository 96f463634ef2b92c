package dev.skein.replication.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.control.VoterChoice.Health;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VoterChoiceTest {

    private static final List<String> REGIONS = List.of("us", "eu", "ap", "sa");

    private final Map<String, Health> health = new HashMap<>();

    @Test
    void aLeavingVoterIsReplacedInItsRegion() {
        assertEquals("us-b eu-a ap-a", choose("us-a eu-a ap-a", "eu-a ap-a ap-b us-b"));
    }

    @Test
    void theVoteOfALeavingRegionGoesToANewRegion() {
        assertEquals("eu-a ap-a sa-a", choose("us-a eu-a ap-a", "eu-a eu-b ap-a sa-a"));
    }

    @Test
    void aSingleFounderGetsCompanyOnlyWhenThereAreThreeNodes() {
        assertEquals("us-a", choose("us-a", "us-a us-b"));
        assertEquals("us-a us-b us-c", choose("us-a", "us-a us-b us-c"));
    }

    @Test
    void votersSpreadOverThreeRegionsOnceThereAreThree() {
        assertEquals("us-a us-b us-c", choose("us-a us-b us-c", "us-a us-b us-c eu-a"));
        assertEquals("us-a eu-a ap-a", choose("us-a us-b us-c", "us-a us-b us-c eu-a ap-a"));
    }

    @Test
    void aDeadVoterIsReplacedButAnUnstableOneIsNot() {
        health.put("ap-a", Health.UNSTABLE);
        assertEquals("us-a eu-a ap-a", choose("us-a eu-a ap-a", "us-a eu-a ap-a ap-b"));
        health.put("ap-a", Health.DEAD);
        assertEquals("us-a eu-a ap-b", choose("us-a eu-a ap-a", "us-a eu-a ap-a ap-b"));
    }

    @Test
    void aLostRegionKeepsItsVoteIfThereIsNoOtherRegion() {
        health.put("ap-a", Health.DEAD);
        assertEquals("us-a eu-a ap-a", choose("us-a eu-a ap-a", "us-a us-b us-c eu-a ap-a"));
    }

    @Test
    void theGroupDoesNotShrinkWhileASuccessorIsStillStarting() {
        health.put("us-b", Health.UNSTABLE);
        assertEquals("us-a eu-a ap-a", choose("us-a eu-a ap-a", "us-b eu-a ap-a"));
    }

    @Test
    void noSetWithoutALiveMajorityIsChosen() {
        health.put("eu-a", Health.DEAD);
        assertEquals("ap-a", choose("us-a eu-a ap-a", "eu-a ap-a"));
        health.put("ap-a", Health.DEAD);
        assertEquals("us-a eu-a ap-a", choose("us-a eu-a ap-a", "eu-a ap-a"));
    }

    @Test
    void choicesHaveAnOddSizeAndSettle() {
        for (int seed = 0; seed < 2_000; seed++) {
            Random random = new Random(seed);
            health.clear();
            List<NodeRecord> all = new ArrayList<>();
            for (int i = random.nextInt(10); i >= 0; i--) {
                all.add(node(REGIONS.get(random.nextInt(4)) + "-" + "abc".charAt(random.nextInt(3)) + i));
            }
            List<NodeRecord> present = ControlBirth.voters(all.subList(0, 1 + random.nextInt(all.size())), REGIONS);
            List<NodeRecord> staying =
                    all.stream().filter(node -> random.nextInt(5) > 0).toList();
            all.stream()
                    .filter(node -> random.nextInt(6) == 0)
                    .forEach(node -> health.put(node.getNode(), Health.DEAD));

            List<String> chosen = choose(present, staying);

            assertTrue(Set.of(1, 3, 5).contains(Set.copyOf(chosen).size()), "seed " + seed);
            List<String> second = choose(nodes(String.join(" ", chosen)), staying);
            assertEquals(second, choose(nodes(String.join(" ", second)), staying), "seed " + seed);
        }
    }

    private String choose(String present, String staying) {
        return String.join(" ", choose(nodes(present), nodes(staying)));
    }

    private List<String> choose(List<NodeRecord> present, List<NodeRecord> staying) {
        return VoterChoice.choose(present, staying, REGIONS, node -> health.getOrDefault(node, Health.FIT));
    }

    static List<NodeRecord> nodes(String ids) {
        return Stream.of(ids.split(" ")).map(VoterChoiceTest::node).toList();
    }

    /** An id is the region, a hyphen, the zone's letter and anything else. */
    static NodeRecord node(String id) {
        return NodeRecord.newBuilder()
                .setNode(id)
                .setRegion(id.substring(0, 2))
                .setZone(id.substring(3, 4))
                .setPeerAddress(id + ":1")
                .build();
    }
}

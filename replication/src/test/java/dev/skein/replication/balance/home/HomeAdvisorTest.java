package dev.skein.replication.balance.home;

import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_REGION;
import static dev.skein.proto.admin.v1.SurvivalGoal.SURVIVAL_GOAL_ZONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.PublishCount;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** One shard at home in us, on virtual time. Round trips: us-eu 75 ms, us-ap 215 ms, eu-ap 175 ms. */
class HomeAdvisorTest {

    private static final Duration ROUND = Duration.ofSeconds(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Duration HOUR = Duration.ofHours(1);

    private final HomeAdvisor advisor = new HomeAdvisor();
    private final ControlState.Builder state = ControlState.newBuilder();
    private final Set<String> alive = new HashSet<>();
    private final List<String> moves = new ArrayList<>();
    private final Random random = new Random(1);
    private long nowMillis;

    HomeAdvisorTest() {
        List.of("us", "eu", "ap").forEach(this::addRegion);
        roundTrip("us", "eu", 75);
        roundTrip("us", "ap", 215);
        roundTrip("eu", "ap", 175);
        state.addNamespacesBuilder()
                .setSpec(NamespaceSpec.newBuilder()
                        .setName("chat")
                        .setHomeRegion("us")
                        .setAutoHome(true)
                        .setSurvivalGoal(SURVIVAL_GOAL_REGION))
                .addPlacementsBuilder()
                .addAllVoters(List.of("us-a", "us-b", "eu-a", "eu-b", "ap-a"));
    }

    @Test
    void followsItsPublishersInOneMoveWithinAMinute() {
        run(HOUR, () -> Map.of("us", 500L));
        run(MINUTE, () -> Map.of("ap", 500L));

        assertEquals(List.of("ap+eu"), moves);
    }

    @Test
    void doesNotStopInBetweenWhenPublishersMoveGradually() {
        for (long moved = 0; moved < 500; moved += 100) {
            Map<String, Long> traffic = Map.of("us", 500 - moved, "ap", moved);
            run(ROUND, () -> traffic);
        }
        run(MINUTE, () -> Map.of("ap", 500L));

        assertEquals(List.of("ap+eu"), moves);
    }

    @Test
    void returnsWithinTwoMinutesWhenItsPublishersDo() {
        run(MINUTE, () -> Map.of("ap", 500L));
        run(Duration.ofSeconds(80), () -> Map.of("us", 500L));

        assertEquals(List.of("ap+eu", "us+eu"), moves);
    }

    @Test
    void neverMovesWithEvenlySplitTrafficAtAnyRate() {
        zonal();
        for (int messages : new int[] {1, 5, 50, 500}) {
            run(Duration.ofHours(12), () -> drawn(messages, "us", "ap"));
        }

        assertEquals(List.of(), moves);
    }

    @Test
    void leavesARegionWithoutPublishersOnceWhenTwoOthersAreEquallyGood() {
        roundTrip("us", "eu", 200);
        zonal();
        run(HOUR, () -> drawn(50, "eu", "ap"));

        assertEquals(1, moves.size(), moves.toString());
    }

    @Test
    void followsAClearMajorityAlsoAtALowRate() {
        zonal();
        run(HOUR, () -> drawn(1, "ap", "ap", "ap", "ap", "ap", "us"));

        assertEquals(List.of("ap+"), moves);
    }

    @Test
    void ignoresAShortBurst() {
        run(MINUTE, () -> Map.of("us", 10L));
        run(Duration.ofSeconds(15), () -> Map.of("ap", 100_000L));
        run(HOUR, () -> Map.of("us", 10L));

        assertEquals(List.of(), moves);
    }

    @Test
    void stopsChasingPublishersThatAlternateEveryMinute() {
        for (int i = 0; i < 60; i++) {
            String region = i % 2 == 0 ? "ap" : "us";
            run(MINUTE, () -> Map.of(region, 500L));
        }

        assertTrue(moves.size() <= 4, moves.toString());
    }

    @Test
    void followsTheSunWithoutSlowingDown() {
        for (String region : List.of("ap", "eu", "us", "ap", "eu", "us", "ap")) {
            run(MINUTE, () -> Map.of(region, 500L));
            assertEquals(region, placement().getHomeRegion());
            run(HOUR, () -> Map.of(region, 500L));
        }
    }

    @Test
    void staysWithinTheResidency() {
        zonal().addRegions("us").addRegions("eu");
        run(HOUR, () -> Map.of("ap", 500L));

        assertEquals(List.of("eu+"), moves);
    }

    @Test
    void avoidsARegionWithTooFewUsableZones() {
        zonal();
        alive.remove("ap-a");
        state.addDraining("eu-a");
        run(HOUR, () -> Map.of("ap", 500L));
        assertEquals(List.of(), moves);

        alive.add("ap-a");
        state.addLeaving("ap-b");
        run(HOUR, () -> Map.of("ap", 500L));
        assertEquals(List.of(), moves);
    }

    @Test
    void keepsItsHomeWhileThatRegionIsLost() {
        alive.removeIf(node -> node.startsWith("us"));
        run(HOUR, () -> Map.of("eu", 500L));

        assertEquals(List.of(), moves);
    }

    @Test
    void asksForVotersInANearerRegionWhenOneIsAdded() {
        addRegion("ca");
        roundTrip("ca", "us", 15);
        roundTrip("ca", "eu", 85);
        roundTrip("ca", "ap", 220);
        run(HOUR, () -> Map.of("us", 500L));

        assertEquals(List.of("us+ca"), moves);
    }

    @Test
    void doesNotMoveForAFewMillisecondsOrWithoutMeasurements() {
        zonal();
        roundTrip("us", "eu", 4);
        run(HOUR, () -> Map.of("eu", 500L));
        state.clearNetwork();
        run(HOUR, () -> Map.of("ap", 500L));

        assertEquals(List.of(), moves);
    }

    @Test
    void leavesANamespaceWithAFixedHomeAlone() {
        state.getNamespacesBuilder(0).getSpecBuilder().setAutoHome(false);
        run(HOUR, () -> Map.of("ap", 500L));

        assertEquals(List.of(), moves);
    }

    private void run(Duration duration, Supplier<Map<String, Long>> trafficOfRound) {
        for (long round = duration.dividedBy(ROUND); round > 0; round--) {
            nowMillis += ROUND.toMillis();
            List<PublishCount> counts = new ArrayList<>();
            trafficOfRound
                    .get()
                    .forEach((region, messages) -> counts.add(PublishCount.newBuilder()
                            .setNamespace("chat")
                            .setRegion(region)
                            .setMessages(messages)
                            .build()));
            for (HomeAdvisor.Change change : advisor.advise(state.build(), alive, counts, nowMillis)) {
                ShardPlacement to = change.move().getTo();
                assertEquals(placement().getVotersList(), to.getVotersList(), "moving voters is the planner's job");
                state.getNamespacesBuilder(0).setPlacements(0, to);
                moves.add(to.getHomeRegion() + "+" + to.getQuorumRegion());
            }
        }
    }

    private Map<String, Long> drawn(int messages, String... regions) {
        Map<String, Long> traffic = new TreeMap<>();
        for (int i = 0; i < messages; i++) {
            traffic.merge(regions[random.nextInt(regions.length)], 1L, Long::sum);
        }
        return traffic;
    }

    private ShardPlacement placement() {
        return state.getNamespaces(0).getPlacements(0);
    }

    private NamespaceSpec.Builder zonal() {
        state.getNamespacesBuilder(0)
                .getPlacementsBuilder(0)
                .clearVoters()
                .addAllVoters(List.of("us-a", "us-b", "us-c"));
        return state.getNamespacesBuilder(0).getSpecBuilder().setSurvivalGoal(SURVIVAL_GOAL_ZONE);
    }

    private void addRegion(String region) {
        for (String zone : List.of("a", "b", "c")) {
            state.addNodesBuilder()
                    .setNode(region + "-" + zone)
                    .setRegion(region)
                    .setZone(zone);
            alive.add(region + "-" + zone);
        }
    }

    /** Replaces an earlier value, because the last entry of a pair counts. */
    private void roundTrip(String first, String second, int millis) {
        state.getNetworkBuilder()
                .addRoundTripsBuilder()
                .setFirst(first)
                .setSecond(second)
                .setMillis(millis);
    }
}

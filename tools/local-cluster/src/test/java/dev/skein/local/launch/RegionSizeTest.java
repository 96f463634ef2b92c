package dev.skein.local.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RegionSizeTest {

    @Test
    void addsStorageNodesToTheEmptiestZones() throws IOException {
        ClusterState state = with(threeZones(), "us-a2", Position.storage("us", "a"));

        assertEquals(
                List.of("b", "c", "a"),
                new RegionSize("us", 7, 0)
                        .storageToAdd(state).stream().map(Position::zone).toList());
    }

    @Test
    void removesTheNewestNodesOfTheFullestZones() throws IOException {
        ClusterState state = with(threeZones(), "us-a2", Position.storage("us", "a"));
        state = with(state, "us-a3", Position.storage("us", "a"));
        state = with(state, "us-b2", Position.storage("us", "b"));

        assertEquals(List.of("us-a3", "us-b2", "us-a2"), new RegionSize("us", 3, 0).storageToRemove(state));
    }

    @Test
    void countsGatewaysApartFromStorageNodes() throws IOException {
        ClusterState state = with(threeZones(), "us-gw1", Position.gateway("us"));
        state = with(state, "us-gw2", Position.gateway("us"));

        assertEquals(List.of(), new RegionSize("us", 3, 1).storageToRemove(state));
        assertEquals(List.of("us-gw2"), new RegionSize("us", 3, 1).gatewaysToRemove(state));
        assertEquals(List.of(Position.gateway("us")), new RegionSize("us", 3, 3).gatewaysToAdd(state));
    }

    @Test
    void refusesSizesThatCannotRun() {
        assertEquals(
                "gateways: 2 (expected: 0 in a region without storage nodes)",
                assertThrows(IllegalArgumentException.class, () -> new RegionSize("us", 0, 2))
                        .getMessage());
        assertThrows(IllegalArgumentException.class, () -> new RegionSize("us", -1, 0));
        assertThrows(IllegalArgumentException.class, () -> new RegionSize("../us", 1, 0));
    }

    private static ClusterState threeZones() throws IOException {
        return Layout.assign(ClusterPlan.of(List.of("us"), 3, "none", 4), new Random(1));
    }

    private static ClusterState with(ClusterState state, String id, Position position) throws IOException {
        return state.with(Layout.joining(state, id, position));
    }
}

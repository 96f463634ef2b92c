package dev.skein.server.cluster.elastic;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.server.cluster.elastic.ShedWorld.Node;
import dev.skein.server.config.ShedRules;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The planners of gateways and storage nodes together, in simulation. */
class GatewaySheddingTest {

    private static final int ROOM = 50_000;

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "1, true", "2, true", "3, true"})
    void tenThousandClientsSpreadOverThreeGatewaysWithinAMinuteAndReturnToOne(long seed, boolean loadBalancer) {
        ShedWorld world = new ShedWorld(seed, ShedRules.DEFAULT);
        if (loadBalancer) {
            world.useLoadBalancer();
        }
        Node storage = world.join("us-a", "us", ROOM);
        Node first = world.joinGateway("gw-1", "us", ROOM);
        world.clients(first, 10_000);
        Node second = world.joinGateway("gw-2", "us", ROOM);
        Node third = world.joinGateway("gw-3", "us", ROOM);

        world.run(60);
        for (Node gateway : List.of(first, second, third)) {
            assertEquals(3_333, gateway.clients(), 333, world.shares());
        }
        world.run(100);
        assertTrue(world.quietMillis() >= 60_000, world.shares());

        world.drain(second, true);
        world.drain(third, true);
        world.run(30);
        assertEquals(10_000, first.clients(), world.shares());
        assertEquals(0, storage.clients());
    }

    @Test
    void storageNodesHandTheirClientsToGatewaysAndTakeThemBackFromTheLast() {
        ShedWorld world = new ShedWorld(1, ShedRules.DEFAULT);
        Node storage = world.join("us-a", "us", ROOM);
        Node far = world.join("eu-a", "eu", ROOM);
        world.clients(storage, 2_000);
        world.clients(far, 2_000);
        Node gateway = world.joinGateway("gw-1", "us", ROOM);

        world.run(90);
        assertEquals(2_000, gateway.clients(), world.shares());

        world.drain(gateway, true);
        world.run(10);
        assertEquals(2_000, storage.clients(), world.shares());
    }

    @Test
    void aGatewayFarBelowTheMeanIsFilledAlthoughNoneIsFarAbove() {
        ShedWorld world = new ShedWorld(1, ShedRules.DEFAULT);
        for (int i = 0; i < 12; i++) {
            world.clients(world.joinGateway("gw-" + i, "us", ROOM), 1_300);
        }
        Node added = world.joinGateway("gw-new", "us", ROOM);

        world.run(60);

        assertEquals(1_200, added.clients(), 120, world.shares());
    }
}

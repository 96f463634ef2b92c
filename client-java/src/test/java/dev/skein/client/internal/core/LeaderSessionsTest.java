package dev.skein.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.PublishOptions;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.NodeRoute;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.Publish;
import dev.skein.proto.client.v1.Receipts;
import dev.skein.proto.client.v1.RegionRoute;
import dev.skein.proto.client.v1.RouteTable;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Welcome;
import dev.skein.wire.ReceiptRuns;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaderSessionsTest extends PublishDeskScenario {

    private final List<ScriptedLink> dialled = new ArrayList<>();
    private final RouteBook book = new RouteBook(clock.timers, List.of("a:1"));
    private final LeaderSessions leaders = new LeaderSessions(clock.timers, this::dial, book, desk);

    @BeforeEach
    void attachToA() {
        book.update(RouteTable.newBuilder()
                .addRegions(region("us", "a", "b"))
                .addRegions(region("eu", "c"))
                .build());
        desk.useLeaderSessions(leaders::to);
        leaders.attached(welcome("a"));
        start();
    }

    @Test
    void publishesGoStraightToTheLeaderOnceItsSessionIsOpen() {
        ScriptedLink toB = openSessionToB();

        PublishResult.Several result = publish(1).get(0);
        receive(toB, receipts(onlyOne(toB.takePublishes()), "b"));

        assertEquals(List.of(3L), serials(result));
        assertEquals(List.of(), link.takePublishes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a", "c", "unknown"})
    void opensNoSessionUnlessAnotherNodeOfTheRegionLeads(String leader) {
        forwardOne(leader);
        forwardOne(leader);

        assertEquals(List.of(), dialled);
    }

    @Test
    void aLaneChangesItsSessionOnlyWhenNothingIsUnderWay() {
        forwardOne("b");
        publish(1);
        Publish forwarded = onlyOne(link.takePublishes());
        ScriptedLink toB = dialled.get(0);
        receive(toB, ServerFrame.newBuilder().setWelcome(welcome("b")));

        publish(1);
        assertEquals(List.of(), toB.takePublishes());
        desk.answered(receipts(forwarded, "b").getReceipts());
        endTurn();

        assertEquals(List.of(3L), sequences(toB.takePublishes()));
        assertEquals(List.of(), link.takePublishes());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ends", "goes away", "falls silent"})
    void whatALostSessionCarriedIsResentInOrderOverTheAttachedOne(String fate) {
        ScriptedLink toB = openSessionToB();
        publish(1, 1);
        assertEquals(List.of(3L, 4L), sequences(toB.takePublishes()));

        switch (fate) {
            case "ends" -> toB.events.ended(toB, new SkeinException(Reason.UNAVAILABLE, "reset", false));
            case "goes away" -> receive(toB, ServerFrame.newBuilder().setGoAway(GoAway.getDefaultInstance()));
            default -> {}
        }
        clock.advance(Duration.ofMillis(1_100));

        Publish resent = onlyOne(link.takePublishes());
        assertEquals(3, resent.getSection().getFirstSequence());
        assertEquals(List.of("m00", "m10"), texts(resent));
        assertTrue(toB.closed);
    }

    @Test
    void aNodeThatFailedIsTriedAgainAfterAPause() {
        forwardOne("b");
        forwardOne("b");
        clock.advance(LeaderSessions.WELCOME_TIMEOUT);
        forwardOne("b");
        assertEquals(1, dialled.size());

        clock.advance(LeaderSessions.RETRY_AFTER);
        forwardOne("b");

        assertEquals(2, dialled.size());
    }

    @Test
    void anotherNodeAtTheLeadersAddressIsNotUsed() {
        forwardOne("b");
        forwardOne("b");

        receive(dialled.get(0), ServerFrame.newBuilder().setWelcome(welcome("c")));

        assertTrue(dialled.get(0).closed);
        forwardOne("b");
    }

    @Test
    void anUnusedSessionIsClosed() {
        ScriptedLink toB = openSessionToB();
        assertFalse(toB.closed);

        for (long millis = 0; millis <= LeaderSessions.IDLE_MAX.toMillis() && !toB.closed; millis += 500) {
            receive(toB, ServerFrame.newBuilder().setPong(Pong.getDefaultInstance()));
            clock.advance(Duration.ofMillis(500));
        }

        assertTrue(toB.closed);
    }

    private ScriptedLink openSessionToB() {
        forwardOne("b");
        forwardOne("b");
        ScriptedLink toB = dialled.get(0);
        assertEquals("b:1", toB.endpoint());
        receive(toB, ServerFrame.newBuilder().setWelcome(welcome("b")));
        return toB;
    }

    /** One publish over the attached session, whose response names this leader. */
    private void forwardOne(String leader) {
        publish("room", "forwarded", 1, PublishOptions.defaults());
        endTurn();
        desk.answered(receipts(onlyOne(link.takePublishes()), leader).getReceipts());
        endTurn();
    }

    private void receive(ScriptedLink from, ServerFrame.Builder frame) {
        from.events.frame(from, frame.build());
        endTurn();
    }

    private static ServerFrame.Builder receipts(Publish publish, String leader) {
        ReceiptRuns runs = new ReceiptRuns(1);
        long serial = publish.getSection().getFirstSequence();
        runs.add(serial, serial, 5, false);
        return ServerFrame.newBuilder()
                .setReceipts(Receipts.newBuilder()
                        .setRequestId(publish.getRequestId())
                        .addAllRuns(runs.build())
                        .setLeader(leader));
    }

    private SessionLink dial(String endpoint, Dialer.Events events) {
        ScriptedLink opened = new ScriptedLink(endpoint, events);
        dialled.add(opened);
        return opened;
    }

    private static Welcome welcome(String node) {
        return Welcome.newBuilder()
                .setClusterId("test")
                .setNode(node)
                .setRegion("us")
                .build();
    }

    private static RegionRoute.Builder region(String name, String... nodes) {
        RegionRoute.Builder region = RegionRoute.newBuilder().setRegion(name);
        for (String node : nodes) {
            region.addNodes(NodeRoute.newBuilder().setNode(node).setEndpoint(node + ":1"));
        }
        return region;
    }
}

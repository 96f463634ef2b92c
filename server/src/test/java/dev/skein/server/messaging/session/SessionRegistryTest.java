package dev.skein.server.messaging.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.messaging.session.ClientSession.Redirect;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SessionRegistryTest {

    private static final Error OVERLOADED = Errors.of(Reason.REASON_OVERLOADED, "overloaded");
    private static final Duration SPREAD = Duration.ofMillis(500);

    private final ManualLoop loop = new ManualLoop();
    private int freeSubscriptions = 100;
    private final FairShares subscriptions = new FairShares("subscriptions", 100, () -> freeSubscriptions);
    private final SessionRegistry registry =
            new SessionRegistry(new NodeId("n"), 40, subscriptions, new Loops(loop), loop, new Random(1));
    private final SessionRegistry.Group grpc = registry.newGroup(250);
    private final SessionRegistry.Group gateway = registry.newGroup(500);

    @Test
    void frontEndsShareOneLimit() {
        open(grpc, 25);
        open(gateway, 14);
        assertEquals(Optional.empty(), registry.refusal());

        Client last = open(gateway, 1).get(0);
        registry.elsewhere(List.of("a:1", "b:1"));
        Error refusal = registry.refusal().orElseThrow();
        assertEquals("sessions: 41 (expected: at most 40 on a node)", refusal.getText());
        assertEquals("a:1,b:1", refusal.getMetadataOrThrow(Errors.ENDPOINTS));

        gateway.remove(last);
        assertEquals(Optional.empty(), registry.refusal());
    }

    @Test
    void shedsFrontEndsInProportionAndUsesEachRouteOnce() {
        List<Client> many = open(grpc, 30);
        List<Client> few = open(gateway, 10);

        shed(Duration.ZERO, 8);

        assertEquals(6, redirects(many).size());
        assertEquals(2, redirects(few).size());
        assertEquals(
                8,
                Stream.concat(redirects(many).stream(), redirects(few).stream())
                        .map(Redirect::endpoints)
                        .distinct()
                        .count());
        assertEquals(32, registry.staying());
    }

    @Test
    void shedsNoYoungSessionAndNoSessionTwice() {
        List<Client> old = open(gateway, 3);
        loop.advance(1_000);
        List<Client> young = open(grpc, 3);

        shed(Duration.ofSeconds(1), 2);
        shed(Duration.ofSeconds(1), 5);

        old.forEach(each -> assertEquals(1, each.redirects.size()));
        assertEquals(List.of(), redirects(young));
        old.forEach(gateway::remove);
        assertEquals(3, registry.staying());
    }

    @Test
    void aDrainRedirectsEverySessionAndRefusesUntilItEnds() {
        List<Client> all = new ArrayList<>(open(grpc, 2));
        all.addAll(open(gateway, 2));

        registry.drain(SPREAD, List.of("a:1"));
        loop.run();
        Client admittedMeanwhile = open(grpc, 1).get(0);
        grpc.redirectIfRefusing(admittedMeanwhile);
        all.add(admittedMeanwhile);

        all.forEach(each -> assertEquals(1, each.redirects.size()));
        assertEquals(0, registry.staying());
        assertEquals(Reason.REASON_DRAINING, registry.refusal().orElseThrow().getReason());
        registry.refuse(false);
        assertEquals(Optional.empty(), registry.refusal());
    }

    @Test
    void eachFrontEndIsSweptAtItsOwnInterval() {
        Client fast = open(grpc, 1).get(0);
        Client slow = open(gateway, 1).get(0);
        loop.advance(1_000);
        assertEquals(List.of(4, 2), List.of(fast.ticks, slow.ticks));
    }

    @Test
    void aSessionThatThrowsIsAbortedAndTheSweepGoesOn() {
        List<Client> clients = open(gateway, 3);
        clients.forEach(each -> each.broken = true);
        loop.advance(500);
        clients.forEach(each -> assertEquals("aborted", each.end));
    }

    @Test
    void closingEndsAllSessionsForGood() {
        List<Client> clients = List.of(open(grpc, 1).get(0), open(gateway, 1).get(0));
        registry.close();
        loop.run();
        registry.refuse(false);
        clients.forEach(each -> assertEquals("REASON_DRAINING", each.end));
        assertEquals(Reason.REASON_DRAINING, registry.refusal().orElseThrow().getReason());
    }

    @Test
    void oneUserLeavesSessionsFreeAndGivesWayAsOthersArrive() {
        List<Client> heavy = connect(1, 100);
        assertEquals(32, alive(heavy));
        loop.advance(500);
        assertEquals(32, alive(heavy));

        List<Client> others = new ArrayList<>();
        for (int user = 2; user < 17; user++) {
            others.addAll(connect(user, 2));
            loop.advance(500);
        }

        assertEquals(30, alive(others));
        assertEquals(8, alive(heavy));
    }

    @Test
    void aUserGetsBackWhatTheyHaveClosedAndServicesHaveNoShare() {
        connect(1, 100).forEach(gateway::remove);
        assertEquals(32, alive(connect(1, 100)));
        assertEquals(8, alive(connect(0, 8)));
    }

    @Test
    void whenSubscriptionsRunShortOnlyTheHeavyUsersSubscribedSessionEnds() {
        List<Client> clients = List.of(
                connect(1, 1).get(0), connect(1, 1).get(0), connect(2, 1).get(0));
        while (subscriptions.take(1) == null) {
            clients.get(0).subscribed++;
            freeSubscriptions--;
        }
        assertEquals(80, clients.get(0).subscribed);
        assertNull(subscriptions.take(2));
        clients.get(2).subscribed++;
        freeSubscriptions = 5;

        loop.advance(500);

        assertEquals(
                List.of("REASON_OVERLOADED", "", ""),
                clients.stream().map(each -> each.end).toList());
    }

    @Test
    void aSessionThatOutlivesItsConnectionCountsOnlyTowardsTheShareOfTheNode() {
        int admitted = 0;
        while (registry.refusal().isEmpty()) {
            Client client = open(gateway, 1).get(0);
            if (!registry.charge(client, 7, 1)) {
                gateway.remove(client);
                break;
            }
            registry.lingers(client);
            admitted++;
        }

        assertTrue(admitted > 1 && admitted <= 32, "admitted: " + admitted);
        assertEquals(Optional.empty(), registry.refusal());
    }

    private List<Client> connect(long share, int count) {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            assertEquals(Optional.empty(), registry.refusal());
            clients.addAll(open(gateway, 1));
            registry.charge(clients.get(i), share, Integer.MAX_VALUE);
        }
        return clients;
    }

    private static long alive(List<Client> clients) {
        return clients.stream().filter(each -> each.end.isEmpty()).count();
    }

    private void shed(Duration age, int count) {
        registry.shed(
                OVERLOADED,
                age,
                SPREAD,
                IntStream.range(0, count).mapToObj(i -> List.of("node:" + i)).toList());
        loop.run();
    }

    private List<Client> open(SessionRegistry.Group group, int count) {
        List<Client> clients = Stream.generate(Client::new).limit(count).toList();
        clients.forEach(group::add);
        return clients;
    }

    private static List<Redirect> redirects(List<Client> clients) {
        return clients.stream().flatMap(each -> each.redirects.stream()).toList();
    }

    /** Records what the registry asks of it. */
    private final class Client implements ClientSession {
        private final long openedNanos = loop.nanoTime();
        private final List<Redirect> redirects = new ArrayList<>();
        private int ticks;
        private int subscribed;
        private boolean broken;
        private String end = "";

        @Override
        public Loop loop() {
            return loop;
        }

        @Override
        public int subscriptionCount() {
            return subscribed;
        }

        @Override
        public long openedNanos() {
            return openedNanos;
        }

        @Override
        public void tick(long nowNanos, boolean late) {
            ticks++;
            if (broken) {
                throw new IllegalStateException("broken on purpose");
            }
        }

        @Override
        public void goAway(Redirect redirect) {
            redirects.add(redirect);
        }

        @Override
        public void shutDown(Error reason) {
            end = reason.getReason().name();
            gateway.remove(this);
        }

        @Override
        public void abort() {
            end = "aborted";
        }
    }
}

package dev.skein.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Welcome;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A client that may use only its given endpoints. */
class LoadBalancerTest implements AttachMachine.Observer {

    private static final ServerFrame WELCOME = ServerFrame.newBuilder()
            .setWelcome(Welcome.newBuilder().setClusterId("cluster").setHeartbeatMs(500))
            .build();

    private final VirtualClock clock = new VirtualClock();
    private final Random random = new Random(5);
    private final List<ScriptedLink> dialled = new ArrayList<>();
    private final AttachMachine machine = new AttachMachine(
            clock.timers,
            random,
            new RouteBook(clock.timers, List.of("balancer:1"), true),
            (endpoint, events) -> {
                dialled.add(new ScriptedLink(endpoint, events));
                return dialled.get(dialled.size() - 1);
            },
            new SessionMachine(clock.timers, random, Runnable::run, new Counters(), namespace -> {}),
            this);

    @Test
    void movesThroughTheSameEndpointAndIgnoresTheAddressesThatNodesName() {
        machine.start();
        machine.frame(dialled.get(0), WELCOME);

        machine.frame(
                dialled.get(0),
                ServerFrame.newBuilder()
                        .setGoAway(GoAway.newBuilder().addEndpoints("inside:1"))
                        .build());
        clock.advance(Duration.ofMillis(1));
        machine.ended(
                dialled.get(1),
                new SkeinException(
                        Reason.DRAINING, "draining", RetryAdvice.SAFE, Map.of(Errors.ENDPOINTS, "inside:2")));
        assertFalse(dialled.get(0).closed);
        machine.frame(dialled.get(2), WELCOME);

        assertTrue(dialled.get(0).closed);
        assertEquals(
                List.of("balancer:1", "balancer:1", "balancer:1"),
                dialled.stream().map(ScriptedLink::endpoint).toList());
    }

    @Override
    public void attached(SessionLink link, Welcome welcome) {}

    @Override
    public void detached(SessionLink link, Welcome welcome, SkeinException cause) {}

    @Override
    public void failed(String endpoint, SkeinException cause) {}

    @Override
    public void nothingReachable() {}
}

package dev.skein.server.cluster.health;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.Limits;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.router.RouterNode;
import dev.skein.router.RouterNode.MemberState;
import dev.skein.router.RouterNode.MemberView;
import dev.skein.server.cluster.elastic.Fleet;
import dev.skein.server.cluster.elastic.NodeLoad;
import dev.skein.server.cluster.elastic.ShedOrder;
import dev.skein.server.cluster.elastic.ShedPlanner;
import dev.skein.server.config.ShedRules;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.server.runtime.NodeContext;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Carries out what the planner decides: asks it in turns, with what gossip knows, and sends sessions away. Turned by one thread. */
public final class Shedder implements Runnable {

    public static final long TURN_MILLIS = 500;

    /** A client tries them one after another and knows more addresses itself. */
    private static final int ENDPOINTS_MAX = 16;

    private final String node;
    private final ShedRules rules;
    private final ShedPlanner planner;
    private final NodeFacts facts;
    private final RouterNode router;
    private final SessionRegistry sessions;
    private final Draining draining;
    private final MetricRegistry metrics;
    private final TimeSource time;
    private final Random random;
    private volatile boolean shedding;

    public Shedder(
            NodeContext context, NodeFacts facts, RouterNode router, SessionRegistry sessions, Draining draining) {
        this.node = context.id().value();
        this.rules = context.config().node().shedding();
        this.random = new Random(context.random().nextLong());
        this.planner = new ShedPlanner(rules, random);
        this.facts = facts;
        this.router = router;
        this.sessions = sessions;
        this.draining = draining;
        this.metrics = context.metrics();
        this.time = context.time();
        metrics.gauge("shed.waiting", () -> () -> shedding ? sessions.staying() : 0);
    }

    /** Whether some node takes sessions now, which the last turn may not have known. Any thread. */
    public boolean hasTakers() {
        return fleet().others().stream().anyMatch(NodeLoad::takes);
    }

    @Override
    public void run() {
        Fleet fleet = fleet();
        List<NodeLoad> takers = takers(fleet);
        sessions.elsewhere(
                takers.stream().map(NodeLoad::endpoint).limit(ENDPOINTS_MAX).toList());
        ShedOrder order = planner.turn(fleet, () -> sessions.staying(rules.settled()), time.nanoTime());
        tell(order.isShedding());
        if (!order.targets().isEmpty()) {
            carryOut(order, takers);
        }
    }

    private void tell(boolean now) {
        if (now != shedding) {
            shedding = now;
            facts.shedding(now);
            router.factsChanged();
        }
    }

    private void carryOut(ShedOrder order, List<NodeLoad> takers) {
        List<List<String>> routes = new ArrayList<>();
        for (NodeLoad target : order.targets()) {
            Set<String> route = new LinkedHashSet<>();
            route.add(target.endpoint());
            takers.forEach(other -> route.add(other.endpoint()));
            routes.add(route.stream().limit(ENDPOINTS_MAX).toList());
        }
        metrics.meter("shed.sessions{cause=" + order.cause().name().toLowerCase(Locale.ROOT) + "}")
                .mark(routes.size());
        Duration age = order.sparesNewcomers() ? rules.settled() : Duration.ZERO;

        sessions.shed(reason(order.cause()), age, Duration.ofMillis(TURN_MILLIS), routes);
    }

    private Error reason(ShedOrder.Cause cause) {
        return switch (cause) {
            case DRAIN, NONE ->
                Errors.of(
                        Reason.REASON_DRAINING, "node " + node + " does not accept sessions; connect to another node");
            case OVERLOAD ->
                Errors.of(Reason.REASON_OVERLOADED, "node " + node + " is overloaded; connect to another node");
            case SURPLUS ->
                Errors.of(Reason.REASON_OVERLOADED, "node " + node + " has more than its share of sessions");
        };
    }

    // ---- what is known

    private Fleet fleet() {
        MemberRecord mine = facts.withoutReplicas().build();
        NodeLoad self = load(mine, true, mine.getDraining(), sessions.staying());
        List<NodeLoad> others = new ArrayList<>();
        Map<String, Long> rtts = new HashMap<>();
        for (MemberView member : router.members()) {
            MemberRecord record = member.record();
            boolean gone = member.state() == MemberState.DEAD || member.state() == MemberState.LEFT;
            if (!record.getRouterOnly() && !record.getNode().equals(node) && !gone) {
                boolean leaving =
                        record.getDraining() || !record.getQuarantined().isEmpty();
                boolean alive = member.state() == MemberState.ALIVE;
                others.add(load(record, alive, leaving, record.getSessions()));
                router.rttMicros(mine.getRegion(), record.getRegion())
                        .ifPresent(micros -> rtts.put(record.getRegion(), micros));
            }
        }
        return new Fleet(self, others, rtts, draining.removals());
    }

    /** Of a node that doesn't say what it may have, an older version, it is what this one may. */
    private static NodeLoad load(MemberRecord record, boolean alive, boolean leaving, int sessions) {
        int max = record.getSessionsMax() == 0 ? Limits.SESSIONS_MAX : record.getSessionsMax();
        int takes = record.getTakesPerSecond() == 0 ? ShedRules.DEFAULT.takesPerSecond() : record.getTakesPerSecond();
        return new NodeLoad(
                record.getNode(),
                record.getRegion(),
                record.getClientAddress(),
                alive,
                leaving,
                record.getOverloaded(),
                record.getShedding(),
                record.getLoadPercent(),
                sessions,
                max,
                takes,
                record.getGateway());
    }

    /** Those of the own region first, then the nearest, gateways before storage nodes; among equals in any order, so that not all clients try the same. */
    private List<NodeLoad> takers(Fleet fleet) {
        String region = fleet.self().region();
        List<NodeLoad> takers =
                new ArrayList<>(fleet.others().stream().filter(NodeLoad::takes).toList());
        Collections.shuffle(takers, random);
        takers.sort(Comparator.comparingLong(
                        (NodeLoad other) -> other.region().equals(region) ? -1 : fleet.distance(other.region()))
                .thenComparing(other -> !other.gateway()));
        return takers;
    }
}

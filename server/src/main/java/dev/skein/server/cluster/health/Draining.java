package dev.skein.server.cluster.health;

import dev.skein.proto.gossip.v1.MemberRecord;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.replication.Replication;
import dev.skein.replication.control.FeatureGate;
import dev.skein.router.RouterNode;
import dev.skein.router.RouterNode.MemberView;
import dev.skein.server.messaging.session.SessionRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the wish that this node be drained, an operator's or the process's own when it stops: hands leaderships away, takes no
 * sessions, tells gossip and load balancers. The {@link Shedder} sends the present sessions away. Replication tells the control group, so that leaderships don't come back; a restart ends
 * the drain.
 */
public final class Draining implements Consumer<Boolean> {

    private static final Logger log = LoggerFactory.getLogger(Draining.class);

    /** Clients of a cut-off region, or of a disk that stands still, hear nothing, so they move fast; that they come all at once is the lesser evil. */
    private static final Duration QUICK_SPREAD = Duration.ofMillis(300);

    /** For clients that found no better node before. Probably the whole cluster has no quorum, so there is no hurry. */
    private static final Duration REPEAT_SPREAD = Duration.ofSeconds(5);

    /** A client tries them one after another and knows more addresses itself. */
    private static final int ENDPOINTS_MAX = 16;

    private final String region;
    private final Random random;
    private final Replication replication;
    private final RouterNode router;
    private final SessionRegistry sessions;
    private final NodeFacts facts;
    private final Readiness readiness;
    private boolean wished;
    private boolean stopping;
    private boolean draining;
    private boolean isolated;
    private boolean nodeIsolated;
    private boolean stalled;
    private boolean cutOff;
    private boolean unfit = true;
    private boolean open;
    private boolean joined;
    private boolean refusing;
    private boolean sentAway;

    /**
     * @param region of this node
     * @param random shuffles the addresses that clients are sent to
     */
    public Draining(
            String region,
            Random random,
            Replication replication,
            RouterNode router,
            SessionRegistry sessions,
            NodeFacts facts,
            Readiness readiness) {
        this.region = region;
        this.random = random;
        this.replication = replication;
        this.router = router;
        this.sessions = sessions;
        this.facts = facts;
        this.readiness = readiness;
    }

    /** An operator's wish. */
    @Override
    public synchronized void accept(Boolean wish) {
        wished = wish;
        apply();
    }

    /** Whether this region is cut off from most others: its sessions are sent away, its leaderships are Raft's business. */
    public synchronized void isolated(boolean minority) {
        if (minority != isolated) {
            isolated = minority;
            log.warn(
                    minority
                            ? "this region cannot reach a majority of regions: redirecting sessions; check the network"
                            : "most regions are reachable again");
            applyToSessions();
        }
    }

    /** Whether this node reaches no leader. Each call with true advises the sessions to move, but admits new ones. */
    public synchronized void nodeIsolated(boolean now) {
        boolean changed = now != nodeIsolated;
        nodeIsolated = now;
        sessions.isolated(now);
        if (now && !sentAway) {
            sessions.suggestMove(changed ? QUICK_SPREAD : REPEAT_SPREAD);
        }
        if (changed) {
            log.warn(
                    now
                            ? "this node reaches no majority and no leader reliably: advising sessions to move;"
                                    + " check the network"
                            : "this node reaches a majority or a leader again");
            readiness.set(whyNotReady());
        }
    }

    /** Whether this gateway reaches no storage node. It could serve nobody, and would miss revocations. */
    public synchronized void cutOff(boolean now) {
        if (now != cutOff) {
            cutOff = now;
            log.warn(
                    now
                            ? "no storage node is reachable: redirecting sessions; check the network"
                            : "a storage node is reachable again: accepting sessions");
            tell();
            applyToSessions();
        }
    }

    /**
     * Whether this node's disk stands still. Its sessions would hear nothing here, because nothing new is applied; its leaderships are
     * replication's business.
     */
    public synchronized void stalled(boolean standsStill) {
        if (standsStill != stalled) {
            stalled = standsStill;
            log.warn(
                    standsStill
                            ? "the disk is stalled: redirecting sessions; check the device"
                            : "the disk stall has ended: accepting sessions");
            tell();
            applyToSessions();
        }
    }

    /**
     * Everything is open.
     *
     * @param quarantined this node takes no part in the cluster, and so can do nothing for clients
     */
    public synchronized void opened(boolean quarantined) {
        checkJoined();
        open = true;
        unfit = quarantined;
        tell();
        applyToSessions();
    }

    /** The node is not ready until its control state shows a cluster that serves clients. */
    public synchronized void checkJoined() {
        if (!joined) {
            joined = FeatureGate.serves(replication.control());
            readiness.set(whyNotReady());
        }
    }

    /** The process is about to end; nothing undoes this. */
    public synchronized void stopping() {
        stopping = true;
        apply();
    }

    /** The nodes that are being removed. Empty once this process stops, so that its drain runs at full speed. */
    synchronized Set<String> removals() {
        return stopping ? Set.of() : Set.copyOf(replication.control().getLeavingList());
    }

    private void apply() {
        boolean wanted = wished || stopping;
        if (wanted == draining) {
            return;
        }
        draining = wanted;
        log.info(wanted ? "draining: handing leaderships and sessions over" : "draining has ended");
        tell();
        applyToSessions();
        replication.drain(wanted);
    }

    private void tell() {
        boolean away = draining || stalled || cutOff || unfit;
        facts.draining(away);
        router.factsChanged();
    }

    private void applyToSessions() {
        boolean quick = isolated || stalled || cutOff;
        boolean refuse = draining || quick || unfit;
        if (quick && !sentAway) {
            sessions.drain(QUICK_SPREAD, isolated ? elsewhere(region, router.members(), random) : List.of());
        } else if (refuse != refusing) {
            sessions.refuse(refuse);
        }
        sentAway = quick;
        refusing = refuse;
        readiness.set(whyNotReady());
    }

    private String whyNotReady() {
        if (draining) {
            return "draining: the node is handing over its leaderships and sessions";
        } else if (open && unfit) {
            return "quarantined: see the node's log";
        } else if (stalled) {
            return "disk stalled: a write or sync has not completed";
        } else if (cutOff) {
            return "isolated: this gateway cannot reach any storage node";
        } else if (isolated) {
            return "isolated: this region cannot reach a majority of regions";
        } else if (nodeIsolated) {
            return "isolated: this node cannot reach a majority of nodes or any leader reliably";
        }
        ControlState state = replication.control();
        if (state.getVersion() > 0 && !FeatureGate.serves(state)) {
            return "starting: " + FeatureGate.notServing(state).getText();
        }
        return open && joined ? "" : Readiness.STARTING;
    }

    /** Addresses in other regions, whatever this region thinks of them: it is the one that can't see. */
    static List<String> elsewhere(String region, List<MemberView> members, Random random) {
        List<String> endpoints = new ArrayList<>();
        for (MemberView member : members) {
            MemberRecord record = member.record();
            if (!record.getRouterOnly() && !record.getRegion().equals(region)) {
                endpoints.add(record.getClientAddress());
            }
        }
        Collections.shuffle(endpoints, random);
        return List.copyOf(endpoints.subList(0, Math.min(endpoints.size(), ENDPOINTS_MAX)));
    }
}

package dev.skein.server.messaging.session;

import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import dev.skein.core.Checks;
import dev.skein.core.NodeId;
import dev.skein.core.TimeSource;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.access.Caller;
import dev.skein.server.messaging.session.ClientSession.Redirect;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client sessions of this node, of all front ends: one limit, one drain and one way to shed. Thread-safe. */
public final class SessionRegistry {

    private static final Logger log = LoggerFactory.getLogger(SessionRegistry.class);

    /** A sweep that is this late means that the process was paused. */
    private static final long LATE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Duration CONNECTION_RETRY = Duration.ofSeconds(5);

    private final int sessionsMax;
    private final FairShares sessionShares;
    private final FairShares subscriptionShares;

    /** The share that each session of a user is charged to. */
    private final Map<ClientSession, Long> charged = new ConcurrentHashMap<>();

    /** Charged sessions whose clients have gone, by share. */
    private final Multiset<Long> lingering = ConcurrentHashMultiset.create();

    private final Set<ClientSession> gone = ConcurrentHashMap.newKeySet();

    /** The tenant of each connected session that counts towards one. */
    private final Map<ClientSession, String> tenantOf = new ConcurrentHashMap<>();

    private final Multiset<String> tenants = ConcurrentHashMultiset.create();

    private final Loops loops;
    private final TimeSource time;
    private final RandomGenerator random;
    private final Error drainingError;
    private final Error isolatedError;
    private final List<Group> groups = new CopyOnWriteArrayList<>();
    private volatile List<String> elsewhere = List.of();
    private volatile boolean refusing;
    private volatile boolean isolated;
    private volatile boolean closed;

    public SessionRegistry(
            NodeId node,
            int sessionsMax,
            FairShares subscriptionShares,
            Loops loops,
            TimeSource time,
            RandomGenerator random) {
        this.sessionsMax = sessionsMax;
        this.sessionShares = new FairShares("sessions", sessionsMax, () -> sessionsMax - count());
        this.subscriptionShares = subscriptionShares;
        this.loops = loops;
        this.time = time;
        this.random = random;
        drainingError = Errors.of(Reason.REASON_DRAINING, "node " + node + " is draining; connect to another node");
        isolatedError =
                Errors.of(Reason.REASON_NO_LEADER, "node " + node + " reaches no leader; connect to another node");
    }

    /** Adds a front end, whose sessions are ticked at this interval. */
    public Group newGroup(long sweepMillis) {
        Group group = new Group(sweepMillis);
        groups.add(group);
        loops.all().forEach(group::sweepLater);
        return group;
    }

    public int count() {
        return groups.stream().mapToInt(Group::count).sum();
    }

    /** The sessions that have not been told to move. */
    public int staying() {
        return groups.stream().mapToInt(Group::staying).sum();
    }

    /** The same, counting only sessions of at least that age. */
    public int staying(Duration age) {
        return (int)
                groups.stream().mapToLong(group -> group.staying(age).count()).sum();
    }

    /** Why a new session would be refused now, with the addresses to try instead; empty if it would be admitted. */
    public Optional<Error> refusal() {
        if (closed || refusing) {
            return Optional.of(withEndpoints(drainingError, elsewhere));
        }
        int count = count();
        if (count < sessionsMax) {
            return Optional.empty();
        }
        String text = Checks.text("sessions", count + 1, "at most " + sessionsMax + " on a node");
        return Optional.of(withEndpoints(Errors.of(Reason.REASON_OVERLOADED, text), elsewhere));
    }

    /**
     * Charges an open session to its user, once that is known. Call it on the session's loop.
     *
     * @param connectionsMax see {@link Caller#connectionsMaxOf}
     * @return false if the user has too many, and the session was ended
     */
    public boolean charge(ClientSession session, long share, int connectionsMax) {
        Error refusal = sessionShares.take(share);
        if (refusal != null) {
            session.evict(withEndpoints(refusal, elsewhere));
        } else if (sessionShares.held(share) - lingering.count(share) > connectionsMax) {
            sessionShares.release(share);
            refusal = tooManyOfUser("connections", connectionsMax);
            session.evict(refusal);
        } else if (share != Caller.SERVICE_SHARE) {
            charged.put(session, share);
        }
        return refusal == null;
    }

    /** The same, and it counts the session towards the quota of the user's tenant. */
    public boolean charge(ClientSession session, @Nullable Caller caller) {
        if (!charge(session, Caller.shareOf(caller), Caller.connectionsMaxOf(caller))) {
            return false;
        }
        if (caller == null || caller.countedTenant().isEmpty()) {
            return true;
        }
        String tenant = caller.countedTenant();
        int max = caller.tenantConnectionsMax();
        tenantOf.put(session, tenant);
        if (tenants.add(tenant, 1) < max || max == 0) {
            return true;
        }
        leaveTenant(session);
        String text = Checks.text(
                "connections of namespace " + tenant, max + 1, "at most " + max + " on a node, by quota.connections");
        session.evict(Errors.of(Reason.REASON_QUOTA_EXCEEDED, text, Map.of("quota", "connections")).toBuilder()
                .setRetryAfterMs((int) CONNECTION_RETRY.toMillis())
                .build());
        return false;
    }

    /** The connections of users, by their tenant. */
    public Multiset<String> connectionsOfTenants() {
        return ImmutableMultiset.copyOf(tenants);
    }

    private void leaveTenant(ClientSession session) {
        String tenant = tenantOf.remove(session);
        if (tenant != null) {
            tenants.remove(tenant);
        }
    }

    /** The refusal of one more than {@link Caller#connectionsMaxOf}. */
    public static Error tooManyOfUser(String name, int max) {
        String text = Checks.text(name + " of this user", max + 1, "at most " + max);
        return Errors.of(Reason.REASON_QUOTA_EXCEEDED, text + "; retry in " + CONNECTION_RETRY.toSeconds() + " s")
                .toBuilder()
                .setRetryAfterMs((int) CONNECTION_RETRY.toMillis())
                .build();
    }

    /** A session outlives its connection. It stays in its user's share of the node, but is no connection any more. */
    public void lingers(ClientSession session) {
        leaveTenant(session);
        Long share = charged.get(session);
        if (share != null && gone.add(session)) {
            lingering.add(share);
        }
    }

    private void release(ClientSession session) {
        leaveTenant(session);
        Long share = charged.remove(session);
        if (share != null) {
            if (gone.remove(session)) {
                lingering.remove(share);
            }
            sessionShares.release(share);
        }
    }

    private void evictIfExcessive(ClientSession session) {
        Long share = charged.get(session);
        if (share == null) {
            return;
        }
        Error excess = sessionShares.excess(share);
        if (excess == null && session.subscriptionCount() > 0) {
            excess = subscriptionShares.excess(share);
        }
        if (excess != null) {
            session.evict(withEndpoints(excess, elsewhere));
        }
    }

    /** The refusal with the client addresses to try instead. */
    public static Error withEndpoints(Error refusal, List<String> endpoints) {
        String joined = String.join(",", endpoints);
        return endpoints.isEmpty()
                ? refusal
                : refusal.toBuilder().putMetadata(Errors.ENDPOINTS, joined).build();
    }

    /** Stops or resumes admitting sessions. Open sessions stay. */
    public void refuse(boolean on) {
        refusing = on;
    }

    /** Sets whether new sessions are told that this node reaches no leader. They are admitted all the same. */
    public void isolated(boolean on) {
        isolated = on;
    }

    /** Advises all sessions to leave this isolated node, each at a random time within the spread. */
    public void suggestMove(Duration spread) {
        for (Group group : groups) {
            for (ClientSession session : group.open) {
                Redirect redirect = new Redirect(isolatedError, random.nextLong(spread.toMillis()), List.of(), true);
                session.loop().execute(() -> session.suggestMove(redirect));
            }
        }
    }

    /** Sets the client addresses that refused clients are told to try, best first. */
    public void elsewhere(List<String> endpoints) {
        elsewhere = List.copyOf(endpoints);
    }

    /** Refuses new sessions and redirects all open ones to the endpoints, each at a random time within the spread. */
    public void drain(Duration spread, List<String> endpoints) {
        refusing = true;
        for (Group group : groups) {
            for (ClientSession session : group.open) {
                long slot = random.nextLong(Math.max(1, spread.toMillis()));
                group.redirect(session, new Redirect(drainingError, slot, endpoints, true));
            }
        }
    }

    /**
     * Redirects sessions of at least that age, evenly over the spread. Each front end gives its proportional share.
     *
     * @param routes for each session that is to go, the client addresses to try first
     */
    public void shed(Error reason, Duration age, Duration spread, List<List<String>> routes) {
        long candidates = staying(age);
        int next = 0;
        for (Group group : groups) {
            List<ClientSession> staying = group.staying(age).toList();
            double fraction = (double) staying.size() / Math.max(1, Math.max(candidates, staying.size()));
            int share = (int) Math.min(staying.size(), Math.round((routes.size() - next) * fraction));
            for (int i = 0; i < share; i++) {
                long slot = (long) ((i + random.nextDouble()) * spread.toMillis() / share);
                group.redirect(staying.get(i), new Redirect(reason, slot, routes.get(next++), false));
            }
            candidates -= staying.size();
        }
    }

    /** Ends all sessions and admits no more. */
    public void close() {
        closed = true;
        for (Group group : groups) {
            group.open.forEach(session -> session.loop().execute(() -> session.shutDown(drainingError)));
        }
    }

    /** The sessions of one front end. */
    public final class Group {
        private final long sweepMillis;
        private final Set<ClientSession> open = ConcurrentHashMap.newKeySet();
        private final Set<ClientSession> redirected = ConcurrentHashMap.newKeySet();

        private Group(long sweepMillis) {
            this.sweepMillis = sweepMillis;
        }

        public void add(ClientSession session) {
            open.add(session);
        }

        public void remove(ClientSession session) {
            open.remove(session);
            release(session);
        }

        public int count() {
            return open.size();
        }

        public boolean isNodeIsolated() {
            return isolated;
        }

        /** Approximate. */
        public int subscriptions() {
            return open.stream().mapToInt(ClientSession::subscriptionCount).sum();
        }

        /** Redirects a new session if a drain began while it was admitted. Call it on the session's loop. */
        public void redirectIfRefusing(ClientSession session) {
            if (refusing) {
                redirected.add(session);
                session.goAway(new Redirect(drainingError, 0, elsewhere, true));
            }
        }

        private void redirect(ClientSession session, Redirect redirect) {
            redirected.add(session);
            session.loop().execute(() -> session.goAway(redirect));
        }

        private int staying() {
            redirected.retainAll(open);
            return open.size() - redirected.size();
        }

        private Stream<ClientSession> staying(Duration age) {
            long now = time.nanoTime();
            return open.stream()
                    .filter(each -> now - each.openedNanos() >= age.toNanos() && !redirected.contains(each));
        }

        private void sweepLater(Loop loop) {
            long due = time.nanoTime() + TimeUnit.MILLISECONDS.toNanos(sweepMillis);
            loop.schedule(sweepMillis, () -> {
                if (!closed) {
                    sweepLater(loop);
                    boolean late = time.nanoTime() - due > LATE_NANOS;
                    open.stream().filter(each -> each.loop().equals(loop)).forEach(each -> tick(each, late));
                }
            });
        }

        /** A session that throws must not stop the sweep. */
        private void tick(ClientSession session, boolean late) {
            try {
                session.tick(time.nanoTime(), late);
                evictIfExcessive(session);
            } catch (RuntimeException | java.lang.Error failure) {
                log.warn("Closed a client session after an unexpected error", failure);
                session.abort();
            }
        }
    }
}

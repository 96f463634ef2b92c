package dev.skein.client.internal.core;

import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.SessionLimits;
import dev.skein.proto.client.v1.Welcome;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Additional sessions that carry only publishes, to the nodes of the attached region that lead shards. They save the
 * forwarding hop, and nothing depends on them: until one is open, and after any trouble with it, publishes use the
 * attached session. Producer sequences make a resend over another session safe. Owned by the loop.
 */
final class LeaderSessions {

    /** Reached: publishes for further leaders are forwarded. */
    static final int SESSIONS_MAX = 16;

    static final Duration WELCOME_TIMEOUT = Duration.ofSeconds(5);
    static final Duration RETRY_AFTER = Duration.ofSeconds(10);
    static final Duration IDLE_MAX = Duration.ofMinutes(1);

    private final Timers timers;
    private final Dialer dialer;
    private final RouteBook book;
    private final PublishDesk publishes;
    private final Map<String, Direct> sessions = new HashMap<>();

    /** Nodes that failed or have no route in this region, and when to look at them again. */
    private final Map<String, Long> retryNanos = new HashMap<>();

    private @Nullable Welcome attached;

    LeaderSessions(Timers timers, Dialer dialer, RouteBook book, PublishDesk publishes) {
        this.timers = timers;
        this.dialer = dialer;
        this.book = book;
        this.publishes = publishes;
    }

    void attached(Welcome welcome) {
        attached = welcome;
    }

    /** Closes all sessions. The publishes under way are the caller's to resend. */
    void detached() {
        attached = null;
        sessions.values().forEach(Direct::close);
        sessions.clear();
    }

    /** The open session to a node, or null for the attached session. Starts to open one where that is possible. */
    @Nullable
    Consumer<SectionFrame> to(String node) {
        Direct session = sessions.get(node);
        if (session != null) {
            return session.isOpen() ? session : null;
        }
        Welcome main = attached;
        if (main != null && !node.equals(main.getNode()) && sessions.size() < SESSIONS_MAX && !isAvoided(node)) {
            dial(node, main);
        }
        return null;
    }

    private void dial(String node, Welcome main) {
        Optional<String> endpoint = book.endpointOf(main.getRegion(), node);
        if (endpoint.isEmpty()) {
            avoid(node);
            return;
        }
        try {
            sessions.put(node, new Direct(node, endpoint.get(), main));
        } catch (RuntimeException unusableAddress) {
            avoid(node);
        }
    }

    private boolean isAvoided(String node) {
        Long until = retryNanos.get(node);
        return until != null && until - timers.nanoTime() > 0;
    }

    private void avoid(String node) {
        long now = timers.nanoTime();
        retryNanos.values().removeIf(until -> until - now <= 0);
        retryNanos.put(node, now + RETRY_AFTER.toNanos());
    }

    private static SessionLimits publishLimits(Welcome welcome) {
        return welcome.getLimits().toBuilder().clearSubscriptions().build();
    }

    private final class Direct implements Consumer<SectionFrame>, Dialer.Events {

        private final String node;
        private final Welcome main;
        private final SessionLink link;
        private Timers.Timer timeout;
        private @Nullable Heartbeat heartbeat;
        private boolean used;

        Direct(String node, String endpoint, Welcome main) {
            this.node = node;
            this.main = main;
            this.link = dialer.dial(endpoint, this);
            this.timeout = timers.in(WELCOME_TIMEOUT, this::fail);
        }

        boolean isOpen() {
            return heartbeat != null;
        }

        @Override
        public void accept(SectionFrame section) {
            used = true;
            if (heartbeat != null) {
                heartbeat.sent();
            }
            link.send(section);
        }

        @Override
        public void frame(SessionLink from, ServerFrame frame) {
            if (heartbeat == null) {
                open(frame);
            } else if (frame.hasGoAway()) {
                fail();
            } else {
                heartbeat.heard();
                if (frame.hasReceipts()) {
                    publishes.answered(frame.getReceipts());
                }
            }
        }

        @Override
        public void ended(SessionLink from, SkeinException cause) {
            fail();
        }

        /** Sections are cut to the attached session's limits, so this one must have the same. */
        private void open(ServerFrame first) {
            Welcome welcome = first.getWelcome();
            if (!welcome.getNode().equals(node)
                    || !welcome.getClusterId().equals(main.getClusterId())
                    || !publishLimits(welcome).equals(publishLimits(main))) {
                fail();
                return;
            }
            timeout.cancel();
            timeout = timers.in(IDLE_MAX, this::closeIfIdle);
            // Leaving is cheap, so a late heartbeat is enough: publishes are back before a new leader is elected.
            heartbeat = new Heartbeat(
                            timers,
                            ping -> link.send(
                                    ClientFrame.newBuilder().setPing(ping).build()),
                            Heartbeat.interval(welcome.getHeartbeatMs()),
                            this::fail,
                            this::fail)
                    .counting(link::receivedBytes, () -> {});
            heartbeat.heard();
        }

        private void closeIfIdle() {
            if (used) {
                used = false;
                timeout = timers.in(IDLE_MAX, this::closeIfIdle);
            } else {
                leave();
            }
        }

        private void fail() {
            avoid(node);
            leave();
        }

        private void leave() {
            close();
            sessions.remove(node, this);
            publishes.lost(this);
        }

        void close() {
            timeout.cancel();
            if (heartbeat != null) {
                heartbeat.stop();
            }
            link.close();
        }
    }
}

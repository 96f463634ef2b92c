package dev.skein.client.internal.core;

import static dev.skein.proto.error.v1.Reason.REASON_HEARTBEAT_TIMEOUT;

import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.core.Backoff;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.Ping;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Welcome;
import dev.skein.wire.Errors;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the session attached to a good node.
 *
 * <p>Candidates are tried best first. One that doesn't answer within a moment isn't given up, but the next is tried beside it, and the first
 * to say Welcome wins: so a dead region, which answers nothing, costs a moment and not a timeout. A list tried in vain is tried again after
 * a backoff with full jitter. A lost session, if it had held for a while, is replaced without any delay.
 *
 * <p>A move (the server asked for it, or another region has become better) works the same way beside the attached stream, which is left only
 * when the new one is welcomed, or serves (see {@link SessionMachine#handOver}).
 * A client that is well served where it is also requires a prompt response to a ping: a
 * node that has just started is slow, and would pause the session for seconds while it resumes the subscriptions.
 *
 * <p>When the attached node's heartbeat is overdue, a standby stream to another node is opened. It takes over if the
 * heartbeat times out, so that detection and connecting overlap, and is closed if the attached node responds after all.
 * Meanwhile it carries a {@link Hedge}.
 * Until a standby is welcomed, a silent stream is kept for up to 30 s. The client's own link is then probably at fault,
 * and leaving would gain nothing but make the client send its subscriptions and unanswered publishes again.
 */
public final class AttachMachine implements Dialer.Events {

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(5);
    private static final int ATTEMPT_PERIODS_MAX = 4;
    private static final Duration BESIDE_AFTER = Duration.ofMillis(300);
    private static final Duration HELD_LONG_ENOUGH = Duration.ofSeconds(2);
    private static final Duration MOVE_AGAIN_AFTER = Duration.ofSeconds(10);
    private static final Duration SETTLE = Duration.ofSeconds(3);
    private static final Duration PROMPT_PONG = Duration.ofMillis(250);

    /** A silent stream is closed after this even without a standby. The server waits as long. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(30);

    private static final int ATTEMPTS_AT_ONCE = 3;

    /** When that many say nothing, others are tried at leisure: nodes that are only slow shouldn't get all of them at once. */
    private static final Duration BESIDE_MANY_AFTER = Duration.ofSeconds(1);

    private static final int ATTEMPTS_MAX = 6;

    /** The longest pause between rounds during an outage. It bounds how late the client is back afterwards. */
    private static final Duration BACKOFF_MAX = Duration.ofMillis(1_500);

    /** The same after a node has refused this client, for example for overload, which haste would make worse. */
    private static final Duration BACKOFF_REFUSED_MAX = Duration.ofSeconds(5);

    private static final Set<Reason> OUTAGE =
            EnumSet.of(Reason.UNAVAILABLE, Reason.STARTING, Reason.DRAINING, Reason.NO_LEADER);

    /** Addresses of one refusal that are tried. */
    private static final int SENT_ON_MAX = 16;

    /** Connections per load balancer and move: it may pick the node that is being left, or another one that drains. */
    private static final int BALANCED_TRIES = 3;

    private final Timers timers;
    private final RouteBook book;
    private final Dialer dialer;
    private final SessionMachine session;
    private final Observer observer;
    private final Backoff backoff;
    private final Backoff backoffRefused;
    private final RandomGenerator random;

    // In the order of dialling.
    private final Map<SessionLink, Timers.Timer> attempts = new LinkedHashMap<>();

    /** The attempts of an optional move that were welcomed, and whose ping is not answered yet. */
    private final Map<SessionLink, Welcome> pinged = new HashMap<>();

    private final Deque<String> candidates = new ArrayDeque<>();
    private Timers.@Nullable Timer later;
    private @Nullable Attached attached;
    private String clusterId = "";

    /** In whose name the publishes were made; empty for a service. */
    private String user = "";

    private State state = State.CONNECTING;
    private Notice notice = Notice.NONE;

    /** Welcomed and not yet used; still one of the attempts. */
    private @Nullable Attached standby;

    private long awaitingSinceNanos;

    private @Nullable Attached reattached;

    /** The pause after the present round, if it is in vain: {@link #backoffRefused} once a node has refused. */
    private Backoff roundBackoff;

    /** Where the last move looked. */
    private Supplier<List<String>> moveOrder = List::of;

    /** The attachment that a move to a better region is due for. */
    private @Nullable Attached willMove;

    public AttachMachine(
            Timers timers,
            RandomGenerator random,
            RouteBook book,
            Dialer dialer,
            SessionMachine session,
            Observer observer) {
        this.timers = timers;
        this.random = random;
        this.book = book;
        this.dialer = dialer;
        this.session = session;
        this.observer = observer;
        this.backoff = Backoff.withFullJitter(Duration.ofMillis(50), BACKOFF_MAX, random);
        this.backoffRefused = Backoff.withFullJitter(Duration.ofMillis(50), BACKOFF_REFUSED_MAX, random);
        this.roundBackoff = backoff;
    }

    /** What the present round of attempts is for. All states but the first and the last have an attached stream. */
    private enum State {
        /** There is no stream. A round or the pause after one is under way. */
        CONNECTING,
        /** No other stream is sought. */
        ATTACHED,
        /** The node has sent GoAway, or another region has become better. */
        MOVING,
        /** The application has asked for another session. */
        REATTACHING,
        /** The node's heartbeat is overdue. A standby is opened, and not used yet. */
        PREPARING_STANDBY,
        /** The node's heartbeat has timed out, and its stream is kept only until a standby is welcomed. */
        AWAITING_STANDBY,
        /** The same after the node has reported that it receives nothing. Only a pong disproves that. */
        AWAITING_STANDBY_OR_PONG,
        CLOSED;

        boolean isLeaving() {
            return this == MOVING || this == REATTACHING;
        }

        boolean awaitsStandby() {
            return this == AWAITING_STANDBY || this == AWAITING_STANDBY_OR_PONG;
        }

        boolean seeksStandby() {
            return this == PREPARING_STANDBY || awaitsStandby();
        }
    }

    /** The attached node's GoAway, and what it said of the stream. */
    private enum Notice {
        NONE,
        STILL_SERVES,
        SERVES_NO_MORE
    }

    /** Hears of attaching, for the application and for what hangs on the attached node. */
    public interface Observer {

        void attached(SessionLink link, Welcome welcome);

        /** The attached stream has ended. */
        void detached(SessionLink link, Welcome welcome, SkeinException cause);

        /** The attached session has taken a new credential, which expires then; 0: never. */
        default void refreshed(SessionLink link, long expiresInMillis) {}

        /** An attempt has failed. */
        void failed(String endpoint, SkeinException cause);

        /** Every candidate was tried in vain. */
        void nothingReachable();
    }

    public void start() {
        beginRound(book.candidates(null));
    }

    /** Identity of the cluster, once known. */
    public String clusterId() {
        return clusterId;
    }

    public Optional<SessionLink> link() {
        return Optional.ofNullable(attached).map(Attached::link);
    }

    public Optional<Welcome> welcome() {
        return Optional.ofNullable(attached).map(Attached::welcome);
    }

    /** The route table has changed: moves when another region is better now, but not soon after attaching. */
    public void routesChanged(Duration slot) {
        Attached before = attached;
        if (before == null
                || state.isLeaving()
                || before == willMove
                || nodesOfBetterRegion().isEmpty()) {
            return;
        }
        willMove = before;
        Duration rest = MOVE_AGAIN_AFTER.minusNanos(timers.nanoTime() - before.sinceNanos);
        Duration wait = rest.compareTo(slot) > 0 ? rest : slot;
        timers.in(wait.plus(jitter(SETTLE)), () -> {
            if (attached == before) {
                willMove = null;
                move(this::nodesOfBetterRegion);
            }
        });
    }

    /** Empty when the present region is the best. */
    private List<String> nodesOfBetterRegion() {
        Attached now = attached;
        return now == null
                ? List.of()
                : book.bestRegion(now.region())
                        .filter(best -> !best.equals(now.region()))
                        .map(book::nodesOf)
                        .orElse(List.of());
    }

    /**
     * Moves to another node if there is one, and otherwise to a new connection. Nobody has failed, so the stream serves
     * until the new one does. Calls during or just after such a move are ignored, or a loop of them would stop traffic.
     */
    public void reattach() {
        Attached from = attached;
        if (state != State.ATTACHED
                || session.isHandingOver()
                || (from == reattached && timers.nanoTime() - from.sinceNanos < HELD_LONG_ENOUGH.toNanos())) {
            return;
        }
        state = State.REATTACHING;
        moveOrder = List::of;
        beginRound(othersThenSame(from));
    }

    private List<String> othersThenSame(Attached from) {
        List<String> order = new ArrayList<>(book.candidatesInsteadOf(from.link.endpoint(), from.region()));
        order.add(from.link.endpoint());
        return order;
    }

    /** Starts over after an unexpected error, which may have left the stream or the round in any state. */
    public void restart(SkeinException cause) {
        if (state == State.CLOSED) {
            return;
        }
        state = attached == null ? State.CONNECTING : State.ATTACHED;
        if (attached != null) {
            attached.link.close();
            lost(attached, cause, false);
        } else {
            endRound();
            later = timers.in(backoffRefused.next(), this::start);
        }
    }

    public void close() {
        state = State.CLOSED;
        endRound();
        if (attached != null) {
            attached.link.close();
            attached = null;
        }
    }

    @Override
    public void frame(SessionLink link, ServerFrame frame) {
        if (attached != null && attached.link == link) {
            if (frame.getGoAway().getReason().getReason() == REASON_HEARTBEAT_TIMEOUT) {
                replace(link);
                if (state.awaitsStandby()) {
                    state = State.AWAITING_STANDBY_OR_PONG;
                }
                return;
            }
            if (!Heartbeat.isUnprompted(frame) && (state != State.AWAITING_STANDBY_OR_PONG || frame.hasPong())) {
                cancelStandby();
            }
            if (frame.hasGoAway()) {
                goAway(frame.getGoAway());
            } else if (frame.hasRefreshed()) {
                observer.refreshed(link, frame.getRefreshed().getCredentialExpiresInMs());
            }
            session.onFrame(frame);
        } else if (session.isLeaving(link)) {
            session.onOldStream(frame);
        } else if (standby != null && standby.link == link) {
            if (frame.hasGoAway()) {
                refuse(link, Reason.DRAINING, link.endpoint() + ": the node asked this client to use another one");
            } else {
                session.onStandby(frame);
            }
        } else if (pinged.containsKey(link)) {
            if (frame.hasGoAway()) {
                refuse(link, Reason.DRAINING, link.endpoint() + ": the node asked this client to use another one");
            } else if (frame.hasPong()) {
                attach(link, pinged.get(link));
                // The node has just shown that it is prompt, so it does not get the long timeout of a new stream.
                session.onFrame(frame);
            }
        } else if (attempts.containsKey(link)) {
            firstFrame(link, frame);
        }
    }

    @Override
    public void ended(SessionLink link, SkeinException cause) {
        if (state == State.CLOSED) {
            return;
        }
        if (attached != null && attached.link == link) {
            boolean held = timers.nanoTime() - attached.sinceNanos >= HELD_LONG_ENOUGH.toNanos();
            lost(attached, cause, held);
        } else if (session.isLeaving(link)) {
            session.finishHandover();
        } else if (attempts.containsKey(link)) {
            failed(link, cause);
        }
    }

    // ------------------------------------------------------------------ attaching

    private void beginRound(List<String> order) {
        endRound();
        roundBackoff = backoff;
        candidates.addAll(order);
        dialNext();
    }

    private void endRound() {
        if (later != null) {
            later.cancel();
            later = null;
        }
        candidates.clear();
        standby = null;
        session.endHedge();
        pinged.clear();
        List<SessionLink> open = new ArrayList<>(attempts.keySet());
        attempts.values().forEach(Timers.Timer::cancel);
        attempts.clear();
        open.forEach(SessionLink::close);
    }

    private void dialNext() {
        if (later != null) {
            later.cancel();
            later = null;
        }
        if (attempts.size() >= ATTEMPTS_MAX || standby != null) {
            return;
        }
        String endpoint = candidates.poll();
        if (endpoint == null) {
            if (attempts.isEmpty()) {
                inVain();
            }
            return;
        }
        SessionLink link;
        try {
            link = dialer.dial(endpoint, this);
        } catch (RuntimeException unusable) {
            book.failed(endpoint);
            SkeinException cause = new SkeinException(
                    Reason.UNAVAILABLE, endpoint + ": not a usable address (" + unusable.getMessage() + ")", false);
            session.notAttached(endpoint, cause);
            observer.failed(endpoint, cause);
            dialNext();
            return;
        }
        attempts.put(link, timers.in(ATTEMPT_TIMEOUT, () -> timedOut(link, 0, 1)));
        later = timers.in(attempts.size() < ATTEMPTS_AT_ONCE ? BESIDE_AFTER : BESIDE_MANY_AFTER, this::dialNext);
    }

    /** A handshake takes several round trips, so it gets more time while bytes arrive. */
    private void timedOut(SessionLink link, long bytesBefore, int periods) {
        long bytes = link.receivedBytes();
        if (bytes > bytesBefore && periods < ATTEMPT_PERIODS_MAX) {
            attempts.put(link, timers.in(ATTEMPT_TIMEOUT, () -> timedOut(link, bytes, periods + 1)));
            return;
        }
        link.close();
        ended(
                link,
                new SkeinException(
                        Reason.UNAVAILABLE,
                        link.endpoint() + ": no response within " + periods * ATTEMPT_TIMEOUT.toSeconds()
                                + " s; check that the node is running and that this is its client port",
                        false));
    }

    private void failed(SessionLink link, SkeinException cause) {
        attempts.remove(link).cancel();
        pinged.remove(link);
        if (standby != null && standby.link == link) {
            standby = null;
            session.endHedge();
        }
        if (!OUTAGE.contains(cause.reason())) {
            roundBackoff = backoffRefused;
        }
        book.failed(link.endpoint());
        session.notAttached(link.endpoint(), cause);
        observer.failed(link.endpoint(), cause);
        sentOn(cause);
        dialNext();
    }

    /** A node that takes no session may have said which do. Those that have just failed are left out, so that two don't send a client to and fro. */
    private void sentOn(SkeinException refusal) {
        if (book.isOnlyConfigured()) {
            return;
        }
        String endpoints = refusal.metadata().getOrDefault(Errors.ENDPOINTS, "");
        List<String> named = Stream.of(endpoints.split(","))
                .map(String::strip)
                .filter(endpoint -> !endpoint.isEmpty() && !book.isAvoided(endpoint))
                .limit(SENT_ON_MAX)
                .toList();
        candidates.removeAll(named);
        for (int i = named.size() - 1; i >= 0; i--) {
            if (attempts.keySet().stream().noneMatch(isAt(named.get(i)))) {
                candidates.addFirst(named.get(i));
            }
        }
    }

    private static Predicate<SessionLink> isAt(String endpoint) {
        return link -> link.endpoint().equals(endpoint);
    }

    private void inVain() {
        Attached suspect = attached;
        if (state.awaitsStandby()) {
            later = timers.in(roundBackoff.next(), () -> {
                book.forgetFailures();
                roundBackoff = backoff;
                candidates.addAll(othersThenSame(suspect));
                dialNext();
            });
            return;
        }
        if (state == State.PREPARING_STANDBY) {
            cancelStandby();
            return;
        }
        if (state.isLeaving()) {
            state = State.ATTACHED;
            moveAgainLater(attached);
            return;
        }
        observer.nothingReachable();
        later = timers.in(roundBackoff.next(), () -> {
            // All have failed. In the order of their failures, the node that was lost would come last in every round.
            book.forgetFailures();
            start();
        });
    }

    private void firstFrame(SessionLink link, ServerFrame frame) {
        if (!frame.hasWelcome()) {
            refuse(
                    link,
                    Reason.PROTOCOL_VIOLATION,
                    "the first frame was " + frame.getFrameCase() + " (expected: WELCOME)");
            return;
        }
        Welcome welcome = frame.getWelcome();
        if (!clusterId.isEmpty() && !clusterId.equals(welcome.getClusterId())) {
            String text = "cluster: " + welcome.getClusterId() + " (expected: " + clusterId + ", as before)";
            refuse(link, Reason.CLUSTER_MISMATCH, text);
            return;
        }
        if (!user.isEmpty() && !welcome.getUser().isEmpty() && !user.equals(welcome.getUser())) {
            String text =
                    "user: " + welcome.getUser() + " (expected: " + user + "; build a new client for another user)";
            refuse(link, Reason.UNAUTHENTICATED, text);
            return;
        }
        if (welcome.getIsolated() && attached != null && !state.awaitsStandby()) {
            refuse(link, Reason.NO_LEADER, link.endpoint() + ": the node reaches no leader");
        } else if (!state.seeksStandby() && state != State.REATTACHING && mayStay()) {
            ping(link, welcome);
        } else if (!state.seeksStandby()) {
            attach(link, welcome);
        } else if (standby == null) {
            standby = new Attached(link, welcome, timers.nanoTime());
            if (state.awaitsStandby()) {
                giveUp(attached.link);
            } else {
                session.hedge(link);
            }
        } else {
            attempts.remove(link).cancel();
            link.close();
        }
    }

    private boolean mayStay() {
        return attached != null && notice == Notice.NONE && book.isUsable(attached.region());
    }

    private void ping(SessionLink link, Welcome welcome) {
        pinged.put(link, welcome);
        attempts.put(link, timers.in(PROMPT_PONG, () -> pongIsLate(link, welcome)))
                .cancel();
        link.send(
                ClientFrame.newBuilder().setPing(Ping.newBuilder().setNonce(1)).build());
    }

    /** A slow node has not failed, so the application is not told. */
    private void pongIsLate(SessionLink link, Welcome welcome) {
        if (mayStay()) {
            pinged.remove(link);
            attempts.remove(link);
            link.close();
            dialNext();
        } else {
            attach(link, welcome);
        }
    }

    private void refuse(SessionLink link, Reason reason, String text) {
        link.close();
        failed(link, new SkeinException(reason, text, false));
    }

    private void attach(SessionLink link, Welcome welcome) {
        attempts.remove(link).cancel();
        Attached before = attached;
        boolean asked = state == State.REATTACHING;
        endRound();
        boolean overlaps = asked || mayStay() || (before != null && notice == Notice.STILL_SERVES);
        state = State.ATTACHED;
        notice = Notice.NONE;
        clusterId = welcome.getClusterId();
        user = welcome.getUser().isEmpty() ? user : welcome.getUser();
        book.worked(link.endpoint());
        attached = new Attached(link, welcome, timers.nanoTime());
        var liveness = new SessionMachine.Liveness(this::prepareStandby, () -> silent(link), this::progressed);
        if (overlaps) {
            session.handOver(link, welcome, liveness);
        } else {
            session.attached(link, welcome, liveness);
            if (before != null) {
                before.link.close();
            }
        }
        if (asked) {
            reattached = attached;
            String text = "the application asked for another session";
            observer.detached(before.link, before.welcome, new SkeinException(Reason.UNAVAILABLE, text, false));
        }
        observer.attached(link, welcome);
        if (welcome.getIsolated()) {
            goAway(GoAway.getDefaultInstance());
        }
    }

    private void progressed() {
        if (state != State.AWAITING_STANDBY_OR_PONG) {
            cancelStandby();
        }
    }

    private void prepareStandby() {
        if (state == State.ATTACHED) {
            beginStandby();
            dialNext();
        }
    }

    private void beginStandby() {
        endRound();
        state = State.PREPARING_STANDBY;
        roundBackoff = backoff;
        candidates.addAll(book.candidatesInsteadOf(attached.link.endpoint(), attached.region()));
    }

    private void cancelStandby() {
        if (state.seeksStandby()) {
            state = State.ATTACHED;
            endRound();
        }
    }

    private void silent(SessionLink link) {
        // First, because a standby that takes over starts a heartbeat of its own.
        session.restartHeartbeat();
        replace(link);
    }

    /** Leaves the attached stream for a standby, as soon as there is one. */
    private void replace(SessionLink link) {
        boolean waitedTooLong =
                state.awaitsStandby() && timers.nanoTime() - awaitingSinceNanos >= SILENCE_MAX.toNanos();
        if (standby != null || state.isLeaving() || waitedTooLong) {
            giveUp(link);
        } else if (!state.awaitsStandby()) {
            if (state != State.PREPARING_STANDBY) {
                beginStandby();
            }
            state = State.AWAITING_STANDBY;
            awaitingSinceNanos = timers.nanoTime();
            backoff.reset();
            backoffRefused.reset();
            // The node may be well, and only this connection dead.
            candidates.add(link.endpoint());
            if (attempts.isEmpty()) {
                dialNext();
            }
        }
    }

    private void giveUp(SessionLink link) {
        link.close();
        ended(
                link,
                new SkeinException(
                        Reason.HEARTBEAT_TIMEOUT,
                        link.endpoint() + ": the node missed three heartbeats; it or the network has stalled",
                        false));
    }

    private void lost(Attached gone, SkeinException cause, boolean replacedAtOnce) {
        boolean replacing = state != State.ATTACHED;
        state = State.CONNECTING;
        attached = null;
        session.detached();
        book.failed(gone.link.endpoint());
        observer.detached(gone.link, gone.welcome, cause);
        if (standby != null) {
            attach(standby.link, standby.welcome);
            return;
        }
        if (replacing) {
            // A replacement may be on its way already; it isn't waited for.
            book.candidates(gone.region()).stream()
                    .filter(endpoint -> attempts.keySet().stream().noneMatch(isAt(endpoint)))
                    .forEach(candidates::add);
            dialNext();
            return;
        }
        if (replacedAtOnce) {
            backoff.reset();
            backoffRefused.reset();
            beginRound(book.candidates(gone.region()));
        } else {
            endRound();
            later = timers.in(backoff.next(), () -> beginRound(book.candidates(gone.region())));
        }
    }

    // ------------------------------------------------------------------ moving

    private void goAway(GoAway goAway) {
        notice = goAway.getStillServes() ? Notice.STILL_SERVES : Notice.SERVES_NO_MORE;
        Attached told = attached;
        List<String> first = List.copyOf(goAway.getEndpointsList());
        timers.in(Duration.ofMillis(goAway.getSlotMs()), () -> {
            if (attached == told && told != null) {
                book.failed(told.link.endpoint());
                move(() -> elsewhere(first));
            }
        });
    }

    private List<String> elsewhere(List<String> first) {
        if (book.isOnlyConfigured()) {
            return Collections.nCopies(BALANCED_TRIES, book.candidates(null)).stream()
                    .flatMap(List::stream)
                    .toList();
        }
        LinkedHashSet<String> order = new LinkedHashSet<>(first);
        order.addAll(book.candidates(null));
        return List.copyOf(order);
    }

    /** @param order asked anew at each try */
    private void move(Supplier<List<String>> order) {
        cancelStandby();
        if (state != State.ATTACHED) {
            return;
        }
        List<String> others = new ArrayList<>(order.get());
        if (!book.isOnlyConfigured()) {
            others.remove(attached.link.endpoint());
        }
        if (!others.isEmpty()) {
            state = State.MOVING;
            moveOrder = order;
            beginRound(others);
        }
    }

    /** The reason to move still stands, unless the order says otherwise by then. */
    private void moveAgainLater(Attached from) {
        Supplier<List<String>> order = moveOrder;
        timers.in(MOVE_AGAIN_AFTER.plus(jitter(SETTLE)), () -> {
            if (attached == from) {
                move(order);
            }
        });
    }

    private Duration jitter(Duration most) {
        return Duration.ofNanos(random.nextLong(most.toNanos()));
    }

    private record Attached(SessionLink link, Welcome welcome, long sinceNanos) {

        String region() {
            return welcome.getRegion();
        }
    }
}

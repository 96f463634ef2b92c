package dev.skein.server.grpc;

import dev.skein.core.Checks;
import dev.skein.proto.client.v1.ClientFrame;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.Hello;
import dev.skein.proto.client.v1.Ping;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.Receipts;
import dev.skein.proto.client.v1.Refresh;
import dev.skein.proto.client.v1.Refreshed;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.SubscriptionClosed;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.access.PublishPermit;
import dev.skein.server.grpc.wire.Inbound;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's session: holds it to the grammar and its limits, joins its publishes and subscriptions with its stream. Owned by
 * one loop; everything here runs there.
 *
 * <p>Frames are let in a few at a time as they are handled. When the client takes nothing and answers pile up, no more are let
 * in, so that a client that only talks can't fill the memory.
 */
final class Session extends ClientStream {

    /** Frames let in ahead of being handled. */
    static final int FRAMES_AHEAD = 64;

    /** Frames let in together: each time is a task of the event loop. */
    private static final int FRAMES_REQUESTED = FRAMES_AHEAD / 4;

    /** Answers piled up while the transport isn't ready; beyond them the client isn't heard. */
    private static final int ANSWERS_AHEAD_MAX = 8_192;

    private static final int VERSION = 1;
    private static final int CLIENT_ID_BYTES_MAX = 64;

    /** How long after its slot a client may take to move before its stream is ended. */
    private static final long MOVE_MILLIS = 5_000;

    private final Publisher publisher;
    /** Takes the place of the publisher if the caller is a user. */
    private final @Nullable UserPublisher ofUser;

    private final SessionSubscriptions subscriptions;
    private final Set<Long> requests = new HashSet<>();
    private final long heartbeatMillis;
    private final ClientLiveness liveness;

    private @Nullable Hello hello;

    private boolean finishing;
    private int answersAhead;
    private int framesHandled;
    private int framesHeld;

    Session(Sessions.Admission admission) {
        super(admission);
        publisher = new Publisher(parts.publishing(), loop);
        ofUser = caller != null && caller.rights().isUser()
                ? new UserPublisher(parts.publishing(), loop, caller.rights(), this::fail)
                : null;
        subscriptions =
                new SessionSubscriptions(parts, this, caller, parts.fanout().pump(loop, this::takesMessages));
        liveness = new ClientLiveness(transport::receivedBytes, openedNanos());
        heartbeatMillis = parts.heartbeats().opened();
    }

    @Override
    public int subscriptionCount() {
        return subscriptions.count();
    }

    @Override
    void begin() {
        transport.request(FRAMES_AHEAD);
    }

    /** A frame has come. */
    void received(Inbound inbound) {
        if (ended) {
            return;
        }
        liveness.heard(parts.time().nanoTime());
        if (inbound instanceof Inbound.Publishing publishing) {
            publish(publishing);
        } else if (inbound instanceof Inbound.Framed framed) {
            framed(framed.frame());
        } else if (inbound instanceof Inbound.Malformed malformed) {
            violation("frame", malformed.text(), "a serialised ClientFrame");
        }
        admitNext();
    }

    /** The client has half-closed: no more frames come; what it published is still answered. */
    void finished() {
        finishing = true;
        completeWhenAnswered();
    }

    /** The transport takes more. */
    void ready() {
        if (ended || !transport.isReady()) {
            return;
        }
        lastReadyNanos = parts.time().nanoTime();
        answersAhead = 0;
        int held = framesHeld;
        framesHeld = 0;
        if (held > 0) {
            liveness.heard(lastReadyNanos);
            transport.request(held);
        }
        subscriptions.go();
    }

    /**
     * Once per sweep: heartbeats both ways, and the client that takes nothing.
     *
     * @param late the process stood still before this sweep; what the client sent meanwhile may not have been looked at
     */
    @Override
    public void tick(long now, boolean late) {
        if (ended) {
            return;
        }
        Error notGood = caller == null ? null : caller.problem();
        if (notGood != null) {
            fail(notGood);
            return;
        }
        subscriptions.tick();
        if (late || framesHeld > 0 || finishing) {
            liveness.heard(now);
        }
        boolean ready = transport.isReady();
        if (frames.tick(transport.receivedBytes())) {
            ready();
        }
        if (late || takesMessages() || !wantsToSend()) {
            lastReadyNanos = now;
        }
        checkLiveness(now, ready);
        if (now - lastReadyNanos > parts.limits().stallNanosMax()) {
            fail(parts.limits().slowConsumer(now - lastReadyNanos));
        } else if (hello != null && ready && now - lastSentNanos >= TimeUnit.MILLISECONDS.toNanos(heartbeatMillis)) {
            send(ServerFrame.newBuilder().setPong(Pong.getDefaultInstance()));
        }
    }

    private void checkLiveness(long now, boolean ready) {
        long suspectNanos = silenceNanosMax();
        long deadNanos = hello == null
                ? suspectNanos
                : Math.max(suspectNanos, parts.limits().stallNanosMax());
        switch (liveness.check(now, suspectNanos, deadNanos)) {
            case RECEIVING -> {
                if (hello != null && ready) {
                    send(ServerFrame.newBuilder().setPong(Pong.newBuilder().setReceiving(true)));
                }
            }
            case SUSPECT ->
                send(ServerFrame.newBuilder()
                        .setGoAway(GoAway.newBuilder()
                                .setReason(silence(now))
                                .setDeadlineMs(
                                        (int) TimeUnit.NANOSECONDS.toMillis(deadNanos - liveness.silenceNanos(now))
                                                + 1)));
            case DEAD -> fail(silence(now));
            case ALIVE -> {}
        }
    }

    @Override
    public void suggestMove(Redirect redirect) {
        if (hello != null) {
            send(ServerFrame.newBuilder()
                    .setGoAway(
                            GoAway.newBuilder().setReason(redirect.reason()).setSlotMs((int) redirect.slotMillis())));
        }
    }

    /** Asks the client to move, and ends the stream when it hasn't. One that hasn't been welcomed yet is refused instead. */
    @Override
    public void goAway(Redirect redirect) {
        Error reason = redirect.reason();
        long deadlineMillis = redirect.slotMillis() + MOVE_MILLIS;
        if (ended || hello == null) {
            fail(reason);
            return;
        }
        send(ServerFrame.newBuilder()
                .setGoAway(GoAway.newBuilder()
                        .setReason(reason)
                        .setSlotMs((int) redirect.slotMillis())
                        .setDeadlineMs((int) deadlineMillis)
                        .setStillServes(!redirect.urgent())
                        .addAllEndpoints(redirect.endpoints())));
        loop.schedule(deadlineMillis, () -> fail(reason));
    }

    // ---- the grammar

    private void framed(ClientFrame frame) {
        if (hello == null) {
            first(frame);
        } else {
            further(frame);
        }
    }

    private void first(ClientFrame frame) {
        if (frame.getFrameCase() != ClientFrame.FrameCase.HELLO) {
            violation("first frame", frame.getFrameCase(), "HELLO");
            return;
        }
        Hello greeting = frame.getHello();
        Error refusal = refusal(greeting);
        if (refusal != null) {
            fail(refusal);
        } else {
            hello = greeting.toBuilder().clearAgent().build();
            if (!greeting.getCountsBytes()) {
                frames.useSmallFrames();
            }
            if (greeting.getAnswersProbes()) {
                frames.useWindow();
            }
            send(ServerFrame.newBuilder().setWelcome(parts.welcome(caller, heartbeatMillis)));
        }
    }

    private @Nullable Error refusal(Hello greeting) {
        if (greeting.getVersion() != VERSION) {
            return Errors.of(
                    Reason.REASON_PROTOCOL_VIOLATION,
                    Checks.text("hello.version", greeting.getVersion(), String.valueOf(VERSION)));
        }
        int idBytes = greeting.getClientIdBytes().size();
        if (idBytes > CLIENT_ID_BYTES_MAX) {
            return Errors.of(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("hello.client_id bytes", idBytes, "at most " + CLIENT_ID_BYTES_MAX));
        }
        String cluster = parts.self().clusterId();
        boolean foreign =
                !greeting.getClusterId().isEmpty() && !greeting.getClusterId().equals(cluster);
        return foreign
                ? Errors.of(
                        Reason.REASON_CLUSTER_MISMATCH,
                        Checks.text("hello.cluster_id", greeting.getClusterId(), cluster))
                : null;
    }

    private void further(ClientFrame frame) {
        switch (frame.getFrameCase()) {
            case SUBSCRIBE -> subscriptions.subscribe(frame.getSubscribe());
            case DEMAND -> subscriptions.demand(frame.getDemand());
            case UNSUBSCRIBE -> subscriptions.unsubscribe(frame.getUnsubscribe().getSubscriptionId());
            case PING -> ping(frame.getPing());
            case REFRESH -> refresh(frame.getRefresh());
            case HELLO -> violation("frame", "HELLO", "HELLO only once");
            case PUBLISH, FRAME_NOT_SET -> violation("frame", "none", "exactly one");
        }
    }

    private void ping(Ping ping) {
        if (ping.getProbe()) {
            if (frames.acknowledge()) {
                lastReadyNanos = parts.time().nanoTime();
                subscriptions.go();
            }
            return;
        }
        if (ping.getReceiving()) {
            lastReadyNanos = parts.time().nanoTime();
        }
        answer(ServerFrame.newBuilder().setPong(Pong.newBuilder().setNonce(ping.getNonce())));
    }

    private void publish(Inbound.Publishing publishing) {
        long id = publishing.requestId();
        if (hello == null) {
            violation("first frame", ClientFrame.FrameCase.PUBLISH, "HELLO");
        } else if (!requests.add(id)) {
            violation("publish.request_id", id, "one that has no unanswered publish");
        } else {
            publish(id, publishing);
        }
    }

    private void publish(long id, Inbound.Publishing publishing) {
        PublishPermit permit = PublishPermit.check(caller, publishing.section())
                .deniedBy(parts.publishing().check().wrongShardCount(publishing.section(), publishing.shards()));
        Consumer<PublishOutcome> reply = outcome -> {
            requests.remove(id);
            receipts(id, publishing.section(), outcome);
        };
        if (ofUser == null) {
            publisher.publish(permit, publishing.timeoutMs(), reply);
        } else {
            ofUser.publish(permit, publishing.timeoutMs(), reply);
        }
    }

    /** Without access control there is nothing to refresh, and whoever sends a credential is none the worse for it. */
    private void refresh(Refresh refresh) {
        Error refused = caller == null ? null : caller.refresh(refresh.getAuthorization());
        if (refused != null) {
            fail(refused);
            return;
        }
        subscriptions.closeDenied();
        answer(ServerFrame.newBuilder()
                .setRefreshed(Refreshed.newBuilder()
                        .setCredentialExpiresInMs(caller == null ? 0 : caller.expiresInMillis())));
    }

    private void receipts(long id, SectionView section, PublishOutcome outcome) {
        Receipts.Builder receipts = Receipts.newBuilder().setRequestId(id);
        if (outcome instanceof PublishOutcome.Accepted accepted) {
            receipts.addAllRuns(accepted.runs());
            // A user keeps publishing here, where its subscriptions and this node's hooks are.
            if (hello != null && hello.getNameLeaders() && ofUser == null) {
                publisher.leaderOf(section).ifPresent(leader -> receipts.setLeader(leader.value()));
            }
        } else if (outcome instanceof PublishOutcome.Refused refused) {
            receipts.setError(refused.error());
        }
        answer(ServerFrame.newBuilder().setReceipts(receipts));
        completeWhenAnswered();
    }

    private void completeWhenAnswered() {
        if (finishing && !ended && requests.isEmpty()) {
            end();
            transport.complete();
        }
    }

    void violation(String name, Object value, String expected) {
        fail(Errors.of(Reason.REASON_PROTOCOL_VIOLATION, Checks.text(name, value, expected)));
    }

    // ---- the stream

    private void admitNext() {
        if (ended || answersAhead >= ANSWERS_AHEAD_MAX) {
            framesHeld++;
        } else if (++framesHandled == FRAMES_REQUESTED) {
            framesHandled = 0;
            transport.request(FRAMES_REQUESTED);
        }
    }

    void answer(ServerFrame.Builder frame) {
        countAnswer();
        send(frame);
    }

    private void countAnswer() {
        if (!transport.isReady()) {
            answersAhead++;
        }
    }

    @Override
    void subscriptionClosed(int id, @Nullable Error error) {
        SubscriptionClosed.Builder closed = SubscriptionClosed.newBuilder().setSubscriptionId(id);
        if (error != null) {
            closed.setError(error);
        }
        countAnswer();
        frames.send(ServerFrame.newBuilder().setSubscriptionClosed(closed));
    }

    private boolean takesMessages() {
        return frames.isEmpty() && transport.isReady();
    }

    private boolean wantsToSend() {
        return framesHeld > 0 || !frames.isEmpty() || subscriptions.areHeldUp();
    }

    @Override
    void release() {
        parts.heartbeats().closed();
        publisher.close();
        if (ofUser != null) {
            ofUser.close();
        }
        subscriptions.close();
    }

    /** An early session keeps its short interval, but its pings wait behind those of all later sessions. */
    private long silenceNanosMax() {
        long millis = Math.max(heartbeatMillis, parts.heartbeats().currentMillis());
        return TimeUnit.MILLISECONDS.toNanos(millis) * parts.limits().heartbeatsMissedMax();
    }

    private Error silence(long now) {
        return Errors.of(
                Reason.REASON_HEARTBEAT_TIMEOUT,
                Checks.text(
                        "ms since the client's last frame",
                        TimeUnit.NANOSECONDS.toMillis(liveness.silenceNanos(now)),
                        "a frame every " + heartbeatMillis + " ms; send Ping, or use the Subscribe RPC"));
    }
}

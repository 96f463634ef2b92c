package dev.skein.server.grpc;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.client.v1.ConsumeRequest;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.GroupJoined;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.Refresh;
import dev.skein.proto.client.v1.Refreshed;
import dev.skein.proto.client.v1.RemovedDeliveries;
import dev.skein.proto.client.v1.Revoked;
import dev.skein.proto.client.v1.Settled;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ReplicationException;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.consumer.DeliveryBatch;
import dev.skein.server.consumer.ShardDefinitions;
import dev.skein.server.consumer.Worker;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call of the {@code Consume} RPC: the grammar, credentials, heartbeats and backpressure around a {@link Worker}.
 * Owned by one loop.
 */
final class ConsumeStream extends ClientStream implements Worker.Listener {
    /** Frames that are read ahead of being handled, and how many are requested together. */
    private static final int FRAMES_AHEAD = 64;

    private static final int FRAMES_REQUESTED = 16;

    /** Bytes of responses that the transport buffers while the client does not read. Reached: no frame is read. */
    private static final int RESPONSE_BYTES_AHEAD_MAX = 1 << 20;

    /** How long after its slot a worker may finish its messages before a redirected stream ends. */
    private static final long MOVE_MILLIS = 5_000;

    /** A group that was just created at another node may not be known here yet, so a join looks for it repeatedly. */
    private static final int JOIN_ATTEMPTS = 20;

    private static final long JOIN_PAUSE_MILLIS = 50;

    private final ConsumerGroups groups;
    private @Nullable Worker worker;
    private long silenceNanosMax;
    private long lastHeardNanos;

    /** When the worker last had no delivery to confirm, or reported progress. */
    private long lastReceivedNanos;

    private long responseBytesAhead;

    /** Frames that were handled, and in whose place no others have been requested. */
    private int framesHandled;

    private int unansweredSettles;
    private boolean confirmsReceipt;
    private boolean finishing;
    private boolean redirected;

    ConsumeStream(Sessions.Admission admission, ConsumerGroups groups) {
        super(admission);
        this.groups = groups;
        this.lastHeardNanos = openedNanos();
        this.lastReceivedNanos = openedNanos();
        // Until the group's lease time is known.
        this.silenceNanosMax = parts.limits().stallNanosMax();
    }

    @Override
    public int subscriptionCount() {
        return 0;
    }

    @Override
    void begin() {
        // Further frames wait in the transport until the worker has joined.
        transport.request(1);
    }

    void received(ConsumeRequest frame) {
        if (ended) {
            return;
        }
        lastHeardNanos = parts.time().nanoTime();
        if (worker != null) {
            noteProgress(worker, frame);
            handle(worker, frame);
            framesHandled++;
            requestFrames();
        } else if (frame.hasJoin()) {
            confirmsReceipt = frame.getJoin().getConfirmsReceipt();
            join(frame.getJoin(), JOIN_ATTEMPTS);
        } else {
            violation("first frame", frame.getFrameCase(), "JOIN");
        }
    }

    /** The client has half-closed the stream. */
    void finished() {
        finishing = true;
        if (worker != null) {
            worker.withdrawCredit();
        }
        completeWhenAnswered();
    }

    /** The call was cancelled, or its connection has failed. */
    void lost() {
        if (worker != null) {
            worker.abandon();
        }
        end();
    }

    void ready() {
        if (!ended && transport.isReady()) {
            lastReadyNanos = parts.time().nanoTime();
            responseBytesAhead = 0;
            requestFrames();
            if (worker != null) {
                worker.resume();
            }
        }
    }

    @Override
    public void tick(long now, boolean late) {
        if (ended) {
            return;
        }
        boolean ready = transport.isReady();
        if (late || ready) {
            lastReadyNanos = now;
        }
        if (late || finishing || isBackedUp()) {
            lastHeardNanos = now;
        }
        if (late || finishing || worker == null || worker.isBackedUp() || !worker.hasUnconfirmed()) {
            lastReceivedNanos = now;
        }
        Error credentialProblem = caller == null ? null : caller.problem();
        if (credentialProblem != null) {
            fail(credentialProblem);
        } else if (now - lastHeardNanos > silenceNanosMax) {
            abandon(silent(now - lastHeardNanos));
        } else if (now - lastReadyNanos > parts.limits().stallNanosMax()) {
            abandon(parts.limits().slowConsumer(now - lastReadyNanos));
        } else if (now - lastReceivedNanos
                > Math.max(silenceNanosMax, parts.limits().stallNanosMax())) {
            // A lease in transit does not expire, so this limit replaces its time.
            abandon(parts.limits().slowConsumer(now - lastReceivedNanos));
        } else if (worker != null
                && ready
                && now - lastSentNanos >= parts.limits().heartbeatNanos()) {
            respond(ConsumeResponse.newBuilder().setPong(Pong.getDefaultInstance()));
        }
    }

    /** From its slot on the worker gets no new credit, so that it can settle what it holds. */
    @Override
    public void goAway(Redirect redirect) {
        Error reason = SessionRegistry.withEndpoints(redirect.reason(), redirect.endpoints());
        Worker moving = worker;
        if (moving == null) {
            fail(reason);
            return;
        }
        long deadlineMillis = redirect.slotMillis() + MOVE_MILLIS;
        respond(ConsumeResponse.newBuilder()
                .setGoAway(GoAway.newBuilder()
                        .setReason(redirect.reason())
                        .setSlotMs((int) redirect.slotMillis())
                        .setDeadlineMs((int) deadlineMillis)
                        .addAllEndpoints(redirect.endpoints())));
        loop.schedule(redirect.slotMillis(), () -> {
            redirected = true;
            moving.withdrawCredit();
        });
        loop.schedule(deadlineMillis, () -> fail(reason));
    }

    @Override
    public boolean isReady() {
        return !finishing && !redirected && transport.isReady();
    }

    @Override
    public boolean takesDeliveries() {
        return transport.isReady();
    }

    @Override
    public boolean confirmsReceipt() {
        return confirmsReceipt;
    }

    /** A worker of an earlier release counts only complete frames as heartbeats. */
    @Override
    public int batchBytesMax() {
        return confirmsReceipt ? Worker.Listener.super.batchBytesMax() : SubscriptionFrames.SMALL_FRAME_BYTES;
    }

    @Override
    public void deliveries(DeliveryBatch batch) {
        // Checked here too, so that nothing is delivered between a revocation and the next tick.
        Error credentialProblem = caller == null ? null : caller.problem();
        if (credentialProblem != null) {
            fail(credentialProblem);
        } else if (!finishing) {
            send(new FrameBytes(batch.toFrame()));
        }
    }

    @Override
    public void settled(Settled settled) {
        unansweredSettles--;
        respond(ConsumeResponse.newBuilder().setSettled(settled));
        requestFrames();
        completeWhenAnswered();
    }

    @Override
    public void revoked(Revoked revoked) {
        respond(ConsumeResponse.newBuilder().setRevoked(revoked));
    }

    @Override
    public void removed(List<Long> ids) {
        respond(ConsumeResponse.newBuilder()
                .setRemoved(RemovedDeliveries.newBuilder().addAllIds(ids)));
    }

    @Override
    public void ended(Error error) {
        fail(error);
    }

    @Override
    void subscriptionClosed(int id, @Nullable Error error) {
        throw new IllegalStateException("a Consume stream has no subscriptions");
    }

    @Override
    void release() {
        if (worker != null) {
            worker.close();
        }
    }

    private void join(JoinGroup request, int attemptsLeft) {
        if (ended) {
            return;
        }
        try {
            ConsumerGroup group = groups.find(request.getGroup());
            Error refusal = refusal(group);
            if (refusal != null) {
                fail(refusal);
                return;
            }
            worker = groups.join(group, request, loop, this);
            long leaseNanos = TimeUnit.MILLISECONDS.toNanos(group.getSpec().getLeaseMs());
            silenceNanosMax = Math.max(leaseNanos, parts.limits().silenceNanosMax());
            respond(ConsumeResponse.newBuilder().setJoined(joined(group)));
            transport.request(FRAMES_AHEAD);
        } catch (ReplicationException refused) {
            if (refused.error().getReason() == Reason.REASON_NOT_FOUND && attemptsLeft > 1) {
                loop.schedule(JOIN_PAUSE_MILLIS, () -> join(request, attemptsLeft - 1));
            } else {
                fail(refused.error());
            }
        }
    }

    private @Nullable Error refusal(ConsumerGroup group) {
        Error denied = caller == null ? null : caller.rights().mayConsume(ShardDefinitions.channels(group));
        if (denied != null || !group.getSpec().hasWebhook()) {
            return denied;
        }
        return Errors.of(
                Reason.REASON_INVALID_ARGUMENT,
                Checks.text("group", group.getSpec().getName(), "one without a webhook, which the cluster consumes"));
    }

    private GroupJoined joined(ConsumerGroup group) {
        GroupSpec spec = group.getSpec();
        return GroupJoined.newBuilder()
                .setChannels(spec.getChannels())
                .setUnordered(spec.getUnordered())
                .setLeaseMs(spec.getLeaseMs())
                .setAttemptsMax(spec.getAttemptsMax())
                .setGroupId(group.getId())
                .setClusterId(parts.self().clusterId())
                .setNode(parts.self().node().value())
                .setHeartbeatMs((int) parts.limits().heartbeatMillis())
                .setCredentialExpiresInMs(caller == null ? 0 : caller.expiresInMillis())
                .setInFlightMax(Worker.IN_FLIGHT_MAX)
                .build();
    }

    private void noteProgress(Worker joined, ConsumeRequest frame) {
        if (joined.received(frame.getReceived()) || frame.getPing().getReceiving()) {
            lastReceivedNanos = lastHeardNanos;
            lastReadyNanos = lastHeardNanos;
        }
    }

    private void handle(Worker joined, ConsumeRequest frame) {
        switch (frame.getFrameCase()) {
            case CREDIT -> {
                if (frame.getCredit().getWithdraw()) {
                    joined.withdrawCredit();
                }
                joined.credit(Integer.toUnsignedLong(frame.getCredit().getDeliveries()));
            }
            case SETTLE -> {
                unansweredSettles++;
                joined.settle(frame.getSettle());
            }
            case PING ->
                respond(ConsumeResponse.newBuilder()
                        .setPong(Pong.newBuilder().setNonce(frame.getPing().getNonce())));
            case REFRESH -> refresh(joined, frame.getRefresh());
            case JOIN -> violation("frame", "JOIN", "JOIN only once");
            case FRAME_NOT_SET -> violation("frame", "none", "exactly one");
        }
    }

    private void refresh(Worker joined, Refresh refresh) {
        Error refused = caller == null ? null : caller.refresh(refresh.getAuthorization());
        refused = refused == null ? refusal(joined.group()) : refused;
        if (refused != null) {
            fail(refused);
            return;
        }
        respond(ConsumeResponse.newBuilder()
                .setRefreshed(Refreshed.newBuilder()
                        .setCredentialExpiresInMs(caller == null ? 0 : caller.expiresInMillis())));
    }

    private void requestFrames() {
        if (!ended && framesHandled >= FRAMES_REQUESTED && !isBackedUp()) {
            transport.request(framesHandled);
            framesHandled = 0;
        }
    }

    private boolean isBackedUp() {
        return responseBytesAhead >= RESPONSE_BYTES_AHEAD_MAX || (worker != null && worker.isBackedUp());
    }

    private void respond(ConsumeResponse.Builder response) {
        byte[] frame = response.build().toByteArray();
        if (!transport.isReady()) {
            // A buffered frame also costs objects.
            responseBytesAhead += frame.length + 128;
        }
        send(new FrameBytes(frame));
    }

    private void completeWhenAnswered() {
        if (finishing && !ended && unansweredSettles == 0) {
            end();
            transport.complete();
        }
    }

    private void abandon(Error reason) {
        if (worker != null) {
            worker.abandon();
        }
        fail(reason);
    }

    private void violation(String name, Object value, String expected) {
        fail(Errors.of(Reason.REASON_PROTOCOL_VIOLATION, Checks.text(name, value, expected)));
    }

    private Error silent(long nanos) {
        return Errors.of(
                Reason.REASON_HEARTBEAT_TIMEOUT,
                Checks.text(
                        "ms since the worker's last frame",
                        TimeUnit.NANOSECONDS.toMillis(nanos),
                        "at most " + TimeUnit.NANOSECONDS.toMillis(silenceNanosMax) + "; send Ping"));
    }
}

package dev.skein.client.internal.consumer;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.client.Reason;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.core.Heartbeat;
import dev.skein.client.internal.core.StreamLink;
import dev.skein.client.internal.core.Timers;
import dev.skein.proto.client.v1.ConsumeRequest;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.Credit;
import dev.skein.proto.client.v1.Deliveries;
import dev.skein.proto.client.v1.GoAway;
import dev.skein.proto.client.v1.GroupJoined;
import dev.skein.proto.client.v1.JoinGroup;
import dev.skein.proto.client.v1.Ping;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.Refresh;
import dev.skein.wire.ByteProgress;
import dev.skein.wire.StreamFreshness;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One Consume stream: its credit, settlements and heartbeat. It belongs to the loop. */
final class WorkerStream implements StreamLink.Events<byte[]> {
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);

    /** A stall is noticed this long after its start at the latest, plus a round trip and its jitter. */
    private static final long PING_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Fewer bytes of deliveries are reported with the next frame that is due anyway. The node's window is larger. */
    private static final int REPORT_BYTES = 4 << 10;

    /** Stands for a frame whose deliveries were read separately. */
    private static final ConsumeResponse DELIVERIES = ConsumeResponse.newBuilder()
            .setDeliveries(Deliveries.getDefaultInstance())
            .build();

    private final String endpoint;
    private final Timers timers;
    private final DeliveryQueue queue;
    private final Owner owner;
    private final SettleRequests requests;
    private final StreamLink<ConsumeRequest> link;
    private final Timers.Timer joinDeadline;
    private final StreamFreshness freshness;
    private final ByteProgress sincePing;
    private @Nullable Joined joined;
    private long pingedNanos;
    private long pings;
    private long credit;
    private long lastDeliveryId;
    private long unreportedBytes;

    /** The last delivery that had arrived while the stream was fresh. The handler gets no later one. */
    private long usableId;

    private long reportedId;
    private boolean draining;

    /** The node has missed its heartbeats on this stream, but not on the session. */
    private boolean suspect;

    private boolean over;

    interface Owner {
        boolean isSessionAt(String endpoint);

        void joined(WorkerStream stream, GroupJoined frame);

        void goAway(WorkerStream stream, GoAway frame);

        /** Deliveries may have become ready, or credit or settlements due. */
        void progress();

        void ended(WorkerStream stream, SkeinException cause);
    }

    private record Joined(GroupJoined frame, StreamLeases leases, Heartbeat heartbeat) {}

    WorkerStream(String endpoint, JoinGroup join, WorkerContext context, DeliveryQueue queue, Owner owner) {
        this.endpoint = endpoint;
        this.timers = context.timers();
        this.queue = queue;
        this.owner = owner;
        this.requests = new SettleRequests(queue, context.callbacks());
        this.pingedNanos = timers.nanoTime();
        this.freshness = new StreamFreshness(PING_NANOS, pingedNanos);
        this.link = context.streams().open(endpoint, this);
        this.sincePing = new ByteProgress(link::receivedBytes);
        this.joinDeadline = timers.in(
                JOIN_TIMEOUT,
                () -> abort(new SkeinException(Reason.UNAVAILABLE, endpoint + ": no response to the join", false)));
        link.send(ConsumeRequest.newBuilder().setJoin(join).build());
    }

    String endpoint() {
        return endpoint;
    }

    @Override
    public void frame(byte[] frame) {
        try {
            List<Lease> delivered = joined == null ? List.of() : DeliveriesReader.read(frame, joined.leases);
            if (!delivered.isEmpty()) {
                lastDeliveryId = delivered.getLast().id;
                unreportedBytes += frame.length;
            }
            receive(delivered.isEmpty() ? ConsumeResponse.parseFrom(frame) : DELIVERIES, delivered);
        } catch (InvalidProtocolBufferException malformed) {
            abort(new SkeinException(Reason.INTERNAL, endpoint + ": the node sent a malformed frame", false));
        }
    }

    private void receive(ConsumeResponse frame, List<Lease> delivered) {
        Joined stream = joined;
        if (stream == null) {
            if (frame.hasJoined()) {
                join(frame.getJoined());
            }
            return;
        }
        stream.heartbeat.heard();
        suspect = false;
        switch (frame.getFrameCase()) {
            case DELIVERIES -> {
                credit = Math.max(0, credit - delivered.size());
                queue.add(delivered);
            }
            case SETTLED -> requests.answered(frame.getSettled());
            case REVOKED -> queue.revoke(stream.leases, frame.getRevoked().getIdsList());
            case REMOVED -> queue.removed(stream.leases, frame.getRemoved().getIdsList());
            case PONG -> pong(stream, frame.getPong());
            case GO_AWAY -> owner.goAway(this, frame.getGoAway());
            default -> {
                return;
            }
        }
        if (!frame.hasDeliveries()) {
            sincePing.reset();
        }
        // A report brings more deliveries. Pongs would be late behind them again, and the handler would never start.
        usableId = freshness.isFresh(timers.nanoTime()) ? lastDeliveryId : usableId;
        owner.progress();
    }

    private void pong(Joined stream, Pong pong) {
        // Without a nonce, it is the node's own heartbeat.
        if (pong.getNonce() != 0) {
            freshness.answered(timers.nanoTime());
            if (usableId < lastDeliveryId && freshness.isFresh(timers.nanoTime())) {
                queue.startLeasesAfter(stream.leases, usableId);
            }
            queue.freshUntil(stream.leases, freshness.freshUntilNanos());
        }
    }

    private void ping() {
        if (joined != null) {
            pingedNanos = timers.nanoTime();
            freshness.pinged(pingedNanos);
            Ping.Builder ping = Ping.newBuilder().setNonce(++pings).setReceiving(sincePing.take());
            send(joined, ConsumeRequest.newBuilder().setPing(ping));
        }
    }

    private void join(GroupJoined frame) {
        joinDeadline.cancel();
        joined = new Joined(
                frame, new StreamLeases(frame, freshness.freshUntilNanos(), timers.nanoTime()), heartbeat(frame));
        owner.joined(this, frame);
    }

    private Heartbeat heartbeat(GroupJoined frame) {
        return new Heartbeat(timers, _ -> ping(), Heartbeat.interval(frame.getHeartbeatMs()), () -> {}, this::silent)
                .counting(link::receivedBytes, () -> {});
    }

    /**
     * Leaving costs every held message an attempt. A node that still serves the session is only slow, and gets the
     * longer first timeout of a new heartbeat.
     */
    private void silent() {
        if (joined != null && !suspect && owner.isSessionAt(endpoint)) {
            suspect = true;
            joined = new Joined(joined.frame, joined.leases, heartbeat(joined.frame));
        } else {
            abort(new SkeinException(Reason.HEARTBEAT_TIMEOUT, endpoint + ": the node missed its heartbeats", false));
        }
    }

    /** Sends the settlements, credit and ping that are due, and half-closes once a draining stream is idle. */
    void flush() {
        Joined stream = joined;
        if (stream == null || over) {
            return;
        }
        int idsMax = Math.max(1, stream.frame.getInFlightMax());
        List<Settlement> unsent = queue.takeUnsent(stream.leases);
        for (int from = 0; from < unsent.size(); from += idsMax) {
            List<Settlement> part = unsent.subList(from, Math.min(unsent.size(), from + idsMax));
            send(stream, ConsumeRequest.newBuilder().setSettle(requests.begin(part, timers.nanoTime())));
        }
        if (!draining) {
            grantCredit(stream);
            if (timers.nanoTime() - pingedNanos >= PING_NANOS || freshness.needsPing(timers.nanoTime())) {
                ping();
            }
            if (unreportedBytes >= REPORT_BYTES && usableId > reportedId) {
                send(stream, ConsumeRequest.newBuilder().setCredit(Credit.getDefaultInstance()));
            }
        } else if (queue.isDrained(stream.leases)) {
            link.finish();
        }
    }

    private void grantCredit(Joined stream) {
        int wanted = queue.credit();
        if (wanted > credit && credit <= wanted * 3L / 4) {
            send(
                    stream,
                    ConsumeRequest.newBuilder().setCredit(Credit.newBuilder().setDeliveries((int) (wanted - credit))));
            credit = wanted;
        } else if (wanted == 0 && credit > 0 && queue.isStalled()) {
            // Credit from faster times would bring messages that other workers could handle sooner.
            withdrawCredit(stream);
        }
    }

    private void withdrawCredit(Joined stream) {
        send(stream, ConsumeRequest.newBuilder().setCredit(Credit.newBuilder().setWithdraw(true)));
        credit = 0;
    }

    void maintain() {
        if (suspect && !owner.isSessionAt(endpoint)) {
            silent();
        } else if (joined != null) {
            queue.maintain(joined.leases);
        }
    }

    void refresh(String authorization) {
        if (joined != null && joined.frame.getCredentialExpiresInMs() > 0) {
            send(
                    joined,
                    ConsumeRequest.newBuilder().setRefresh(Refresh.newBuilder().setAuthorization(authorization)));
        }
    }

    /** Takes no more deliveries, and ends when those in progress are settled and confirmed. */
    void drain() {
        if (draining) {
            return;
        }
        draining = true;
        if (joined == null) {
            abort(new SkeinException(Reason.UNAVAILABLE, "the worker left before it had joined", false));
        } else {
            withdrawCredit(joined);
            queue.drain(joined.leases);
            flush();
        }
    }

    void abort(SkeinException cause) {
        link.close();
        ended(cause);
    }

    @Override
    public void ended(SkeinException cause) {
        if (over) {
            return;
        }
        over = true;
        joinDeadline.cancel();
        if (joined != null) {
            joined.heartbeat.stop();
            queue.revokeAll(joined.leases);
            requests.failAll(cause, queue.takeUnsent(joined.leases));
        }
        owner.ended(this, cause);
    }

    private void send(Joined stream, ConsumeRequest.Builder frame) {
        long id = draining ? lastDeliveryId : usableId;
        if (id > reportedId) {
            reportedId = id;
            unreportedBytes = id == lastDeliveryId ? 0 : unreportedBytes;
            frame.setReceived(id);
        }
        stream.heartbeat.sent();
        link.send(frame.build());
    }
}

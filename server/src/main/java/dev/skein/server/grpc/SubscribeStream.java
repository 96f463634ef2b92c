package dev.skein.server.grpc;

import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.loop.Loop;
import dev.skein.server.messaging.session.SessionRegistry;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call of the {@code Subscribe} RPC: a single subscription with unlimited demand, paced by the transport's flow
 * control. The client sends nothing after its request; the port's HTTP/2 keepalive detects a dead one. Owned by one
 * loop.
 *
 * <p>{@code SubscribeResponse} has the field numbers of {@code ServerFrame}, so a session's frames are sent unchanged.
 */
final class SubscribeStream implements ClientStream {

    private final int number;
    private final Sessions.Parts parts;
    private final Loop loop;
    private final StreamTransport transport;
    private final @Nullable Caller caller;
    private final SubscribeRequest request;
    private final SessionSubscriptions subscription;
    private final long openedNanos;

    private boolean ended;
    private boolean started;
    private long lastSentNanos;
    private long lastReadyNanos;

    SubscribeStream(Sessions.Admission admission, SubscribeRequest request) {
        this.number = admission.number();
        this.parts = admission.parts();
        this.loop = admission.loop();
        this.transport = admission.transport();
        this.caller = admission.caller();
        this.request = request;
        this.openedNanos = parts.time().nanoTime();
        this.lastSentNanos = openedNanos;
        this.lastReadyNanos = openedNanos;
        this.subscription =
                new SessionSubscriptions(parts, this, caller, parts.fanout().pump(loop, transport::isReady));
    }

    /** By number, like a session, so that a node sweeps its streams in a reproducible order. */
    @Override
    public int hashCode() {
        return number;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public Loop loop() {
        return loop;
    }

    @Override
    public int subscriptionCount() {
        return subscription.count();
    }

    @Override
    public long openedNanos() {
        return openedNanos;
    }

    @Override
    public void begin() {
        if (!ended) {
            subscription.subscribe(Subscribe.newBuilder()
                    .setChannel(request.getChannel())
                    .setStart(request.getStart())
                    .setDemand(Long.MAX_VALUE)
                    .build());
        }
    }

    @Override
    public void tick(long now, boolean late) {
        if (ended) {
            return;
        }
        Error credentialProblem = caller == null ? null : caller.problem();
        boolean ready = transport.isReady();
        if (late || ready || !subscription.areHeldUp()) {
            lastReadyNanos = now;
        }
        if (credentialProblem != null) {
            fail(credentialProblem);
        } else if (now - lastReadyNanos > parts.limits().stallNanosMax()) {
            fail(parts.limits().slowConsumer(now - lastReadyNanos));
        } else if (started && ready && isHeartbeatDue(now)) {
            send(ServerFrame.newBuilder().setPong(Pong.getDefaultInstance()));
        }
    }

    private boolean isHeartbeatDue(long now) {
        long wanted = TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(request.getHeartbeatMs()));
        return wanted > 0
                && now - lastSentNanos >= Math.max(wanted, parts.limits().heartbeatNanos());
    }

    void ready() {
        if (!ended && transport.isReady()) {
            lastReadyNanos = parts.time().nanoTime();
            subscription.go();
        }
    }

    /** A plain stub cannot act on a warning, so the stream ends at its slot with a status that names other nodes. */
    @Override
    public void goAway(Redirect redirect) {
        loop.schedule(
                redirect.slotMillis(),
                () -> fail(SessionRegistry.withEndpoints(redirect.reason(), redirect.endpoints())));
    }

    @Override
    public void fail(Error error) {
        if (!ended) {
            parts.publishing().metrics().rejected(error.getReason());
            end(error);
        }
    }

    @Override
    public void gone() {
        end(null);
    }

    @Override
    public void send(FrameBytes frame) {
        if (!ended) {
            started = true;
            lastSentNanos = parts.time().nanoTime();
            transport.send(frame);
        }
    }

    @Override
    public void subscriptionClosed(int id, @Nullable Error error) {
        end(error);
    }

    private void end(@Nullable Error error) {
        if (ended) {
            return;
        }
        ended = true;
        if (caller != null) {
            caller.closeStream();
        }
        subscription.close();
        parts.open().remove(this);
        if (error != null) {
            transport.fail(error);
        }
    }
}

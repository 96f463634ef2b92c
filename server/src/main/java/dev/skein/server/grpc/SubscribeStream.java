package dev.skein.server.grpc;

import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.grpc.wire.FrameBytes;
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
final class SubscribeStream extends ClientStream {

    private final SubscribeRequest request;
    private final SessionSubscriptions subscription;

    private boolean started;

    SubscribeStream(Sessions.Admission admission, SubscribeRequest request) {
        super(admission);
        this.request = request;

        this.subscription =
                new SessionSubscriptions(parts, this, caller, parts.fanout().pump(loop, transport::isReady));
    }

    @Override
    public int subscriptionCount() {
        return subscription.count();
    }

    @Override
    void begin() {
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
    void send(FrameBytes frame) {
        started = true;
        super.send(frame);
    }

    @Override
    void subscriptionClosed(int id, @Nullable Error error) {
        boolean wasOpen = !ended;
        end();
        if (wasOpen && error != null) {
            transport.fail(error);
        }
    }

    @Override
    void release() {
        subscription.close();
    }
}

package dev.skein.server.grpc;

import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Subscribe;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.proto.error.v1.Error;
import org.jspecify.annotations.Nullable;

/**
 * One call of the {@code Subscribe} RPC: a single subscription with unlimited demand.
 *
 * <p>{@code SubscribeResponse} has the field numbers of {@code ServerFrame}, so a session's frames are sent unchanged.
 */
final class SubscribeStream extends ServerStream {

    private final SubscribeRequest request;
    private final SessionSubscriptions subscription;

    SubscribeStream(Sessions.Admission admission, SubscribeRequest request) {
        super(admission, request.getHeartbeatMs());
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
            Subscribe.Builder subscribe = Subscribe.newBuilder()
                    .setChannel(request.getChannel())
                    .setStart(request.getStart())
                    .setDemand(Long.MAX_VALUE);
            if (request.hasSummaries()) {
                subscribe.setSummaries(request.getSummaries());
            }
            subscription.subscribe(subscribe.build());
        }
    }

    @Override
    public void tick(long now, boolean late) {
        super.tick(now, late);
        subscription.tick();
    }

    @Override
    boolean isHeldUp() {
        return subscription.areHeldUp();
    }

    @Override
    void go() {
        subscription.go();
    }

    @Override
    void sendHeartbeat() {
        send(ServerFrame.newBuilder().setPong(Pong.getDefaultInstance()));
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

package dev.skein.server.gateway.session;

import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Refresh;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.Subscribe;
import dev.skein.proto.edge.v1.SubscribeRequest;
import dev.skein.proto.edge.v1.SubscribeResult;
import dev.skein.proto.node.v1.DisconnectOrder;
import dev.skein.proto.node.v1.RefreshOrder;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.proto.node.v1.SubscribeOrder;
import dev.skein.server.access.Caller;
import dev.skein.server.access.token.ChannelClaims;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.protocol.Farewell;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the application's server wants of one session. Owned by the session's loop. */
final class SessionOrders {

    private static final Logger log = LoggerFactory.getLogger(SessionOrders.class);

    /** Orders for a session that is connecting. Reached: it has to connect again. */
    private static final int WAITING_MAX = 64;

    private final Queue<SteerSessionsRequest> waiting = new ArrayDeque<>(0);
    private final EdgeParts parts;
    private final SessionParts session;
    private final SessionChannels channels;

    SessionOrders(EdgeParts parts, SessionParts session, SessionChannels channels) {
        this.parts = parts;
        this.session = session;
        this.channels = channels;
    }

    /** Does it. */
    void obey(SteerSessionsRequest request) {
        switch (request.getOrderCase()) {
            case SUBSCRIBE -> subscribe(request.getSubscribe());
            case UNSUBSCRIBE ->
                channels.named(request.getUnsubscribe().getChannel()).forEach(EdgeSubscription::endByServer);
            case DISCONNECT -> disconnect(request.getDisconnect());
            case REFRESH -> refresh(request.getRefresh());
            case ORDER_NOT_SET -> log.debug("ignored a server API command of a later release");
        }
    }

    /** Nothing may precede the connect result, so an order waits for it, or the session connects again. */
    void obeyWhileConnecting(SteerSessionsRequest request) {
        if (request.hasDisconnect() || request.getRefresh().getExpired()) {
            obey(request);
        } else if (request.hasUnsubscribe()
                && !channels.named(request.getUnsubscribe().getChannel()).isEmpty()) {
            session.client().close(Farewell.FORCE_RECONNECT);
        } else if (waiting.size() < WAITING_MAX) {
            waiting.add(request);
        } else {
            session.client().close(Farewell.FORCE_RECONNECT);
        }
    }

    /** The next order that has waited for the connect result, or null. */
    @Nullable
    SteerSessionsRequest takeWaiting() {
        return waiting.poll();
    }

    private void subscribe(SubscribeOrder order) {
        if (channels.get(order.getChannel()) != null) {
            return;
        }
        if (channels.count() >= parts.subscriptionsMax()) {
            log.debug(
                    "session {} has reached its subscription limit",
                    session.client().id());
            return;
        }
        ChannelClaims claims = new ChannelClaims(
                order.getInfo(),
                order.getData(),
                order.getRecoverable(),
                order.getPositioned(),
                order.hasMember() ? order.getMember() : null,
                order.hasWatches() ? order.getWatches() : null);
        SubscribeRequest request = SubscribeRequest.newBuilder()
                .setChannel(order.getChannel())
                .setPositioned(order.getPositioned())
                .setRecoverable(order.getRecoverable())
                .setRecover(order.getRecover())
                .setOffset(order.getOffset())
                .setEpoch(order.getEpoch())
                .build();
        channels.add(request, Terms.ofServer(claims, end(order.getExpiresMs())), new Told(order.getChannel()))
                .open();
    }

    private void disconnect(DisconnectOrder order) {
        if (!order.getSparedList().contains(session.client().id())) {
            session.client().close(new Farewell(order.getCode(), order.getReason()));
        }
    }

    private void refresh(RefreshOrder order) {
        if (order.getExpired()) {
            session.client().close(Farewell.EXPIRED);
            return;
        }
        if (!order.getInfo().isEmpty()) {
            session.client().changeInfo(order.getInfo());
        }
        Caller caller = session.credential().caller();
        if (caller != null) {
            caller.endAt(end(order.getExpiresMs()));
        }
        int ttl = session.credential().ttlSeconds();
        session.client()
                .reply(Reply.newBuilder()
                        .setPush(Push.newBuilder()
                                .setRefresh(
                                        Refresh.newBuilder().setExpires(ttl > 0).setTtl(ttl)))
                        .build());
    }

    private static long end(long expiresMs) {
        return expiresMs == 0 ? Long.MAX_VALUE : expiresMs;
    }

    /** The client hears of it when it has begun, and nothing when it can't. */
    private final class Told implements EdgeSubscription.Asker {

        private final String channel;

        Told(String channel) {
            this.channel = channel;
        }

        @Override
        public void started(SubscribeResult result) {
            session.client()
                    .reply(Reply.newBuilder()
                            .setPush(Push.newBuilder()
                                    .setChannel(channel)
                                    .setSubscribe(Subscribe.newBuilder()
                                            .setRecoverable(result.getRecoverable())
                                            .setPositioned(result.getPositioned())
                                            .setEpoch(result.getEpoch())
                                            .setOffset(result.getOffset())
                                            .setData(result.getData())))
                            .build());
        }

        @Override
        public void refused(Error error) {
            log.debug("session {} cannot subscribe to {}: {}", session.client().id(), channel, error.getMessage());
        }
    }
}

package dev.skein.server.gateway.api;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.proto.edge.v1.ApiChannel;
import dev.skein.proto.edge.v1.ApiChannelsRequest;
import dev.skein.proto.edge.v1.ApiChannelsResult;
import dev.skein.proto.edge.v1.ApiDisconnectRequest;
import dev.skein.proto.edge.v1.ApiInfoResult;
import dev.skein.proto.edge.v1.ApiNode;
import dev.skein.proto.edge.v1.ApiRefreshRequest;
import dev.skein.proto.edge.v1.ApiSteerResult;
import dev.skein.proto.edge.v1.ApiSubscribeRequest;
import dev.skein.proto.edge.v1.ApiUnsubscribeRequest;
import dev.skein.proto.node.v1.DescribeEdgeRequest;
import dev.skein.proto.node.v1.DisconnectOrder;
import dev.skein.proto.node.v1.RefreshOrder;
import dev.skein.proto.node.v1.SteerSessionsRequest;
import dev.skein.proto.node.v1.SubscribeOrder;
import dev.skein.proto.node.v1.UnsubscribeOrder;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.protocol.JsonFields;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.gateway.session.EdgeSessions;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** What applications' servers want of sessions, wherever these are. Thread-safe. */
final class ApiSteering {

    private static final int CODE_MIN = 3_000;
    private static final int CODE_MAX = 4_999;

    private final EdgeParts parts;
    private final Steering steering;

    ApiSteering(EdgeSessions sessions) {
        this.parts = sessions.parts();
        this.steering = new Steering(sessions);
    }

    CompletableFuture<ApiAnswer> subscribe(ApiSubscribeRequest request) {
        CompletableFuture<ApiAnswer> refusal = refusal(request.getChannel());
        if (refusal != null) {
            return refusal;
        }
        ChannelRules rules = ChannelRules.of(parts.shards(), request.getChannel());
        boolean recoverable = request.getOverride().hasForceRecovery()
                ? request.getOverride().getForceRecovery().getValue()
                : rules.offersRecovery();
        if (request.hasRecoverSince() && !(recoverable && rules.opensPastTo(request.getUser()))) {
            return ApiAnswer.refused(Refusal.NOT_AVAILABLE.error(Checks.text(
                    "recover_since",
                    "set",
                    "none, because edge.history or edge.recovery does not let this user recover")));
        }
        boolean positioned = request.getOverride().hasForcePositioning()
                ? request.getOverride().getForcePositioning().getValue()
                : rules.positions();
        SubscribeOrder.Builder order = SubscribeOrder.newBuilder()
                .setChannel(request.getChannel())
                .setRecoverable(recoverable)
                .setPositioned(recoverable || positioned)
                .setRecover(request.hasRecoverSince())
                .setOffset(request.getRecoverSince().getOffset())
                .setEpoch(request.getRecoverSince().getEpoch());
        if (request.getOverride().hasPresence()) {
            order.setMember(request.getOverride().getPresence().getValue());
        }
        if (request.getOverride().hasForcePushJoinLeave()) {
            order.setWatches(request.getOverride().getForcePushJoinLeave().getValue());
        }
        try {
            order.setInfo(JsonFields.bytes("b64info", request.getInfo(), request.getB64Info()))
                    .setData(JsonFields.bytes("b64data", request.getData(), request.getB64Data()))
                    .setExpiresMs(ApiFields.millis("expire_at", request.getExpireAt()));
        } catch (IllegalArgumentException malformed) {
            return ApiAnswer.badRequest(String.valueOf(malformed.getMessage()));
        }
        return steer(of(request.getUser(), request.getClient(), request.getSession())
                .setNamespace(request.getNamespace())
                .setSubscribe(order));
    }

    CompletableFuture<ApiAnswer> unsubscribe(ApiUnsubscribeRequest request) {
        CompletableFuture<ApiAnswer> refusal = refusal(request.getChannel());
        return refusal != null
                ? refusal
                : steer(of(request.getUser(), request.getClient(), request.getSession())
                        .setNamespace(request.getNamespace())
                        .setUnsubscribe(UnsubscribeOrder.newBuilder().setChannel(request.getChannel())));
    }

    CompletableFuture<ApiAnswer> disconnect(ApiDisconnectRequest request) {
        int code = Farewell.FORCED.code();
        String reason = Farewell.FORCED.reason();
        if (request.hasDisconnect()) {
            code = request.getDisconnect().getCode();
            reason = request.getDisconnect().getReason();
        }
        if (code < CODE_MIN || code > CODE_MAX) {
            return ApiAnswer.badRequest("disconnect.code: " + Integer.toUnsignedString(code) + " (expected: " + CODE_MIN
                    + " to " + CODE_MAX + ")");
        }
        if (ByteString.copyFromUtf8(reason).size() > Farewell.REASON_BYTES_MAX
                || Codecs.JSON.carries(ByteString.copyFromUtf8(reason).toByteArray())) {
            return ApiAnswer.badRequest("disconnect.reason: " + reason + " (expected: at most "
                    + Farewell.REASON_BYTES_MAX + " bytes of text that is not JSON)");
        }
        return steer(of(request.getUser(), request.getClient(), request.getSession())
                .setNamespace(request.getNamespace())
                .setDisconnect(DisconnectOrder.newBuilder()
                        .setCode(code)
                        .setReason(reason)
                        .addAllSpared(request.getWhitelistList())));
    }

    CompletableFuture<ApiAnswer> refresh(ApiRefreshRequest request) {
        RefreshOrder.Builder order =
                RefreshOrder.newBuilder().setExpired(request.getExpired()).setInfo(request.getInfo());
        try {
            order.setExpiresMs(ApiFields.millis("expire_at", request.getExpireAt()));
        } catch (IllegalArgumentException malformed) {
            return ApiAnswer.badRequest(String.valueOf(malformed.getMessage()));
        }
        return steer(
                of(request.getUser(), request.getClient(), request.getSession()).setRefresh(order));
    }

    CompletableFuture<ApiAnswer> info() {
        return steering.describe(DescribeEdgeRequest.getDefaultInstance()).thenApply(all -> {
            ApiInfoResult.Builder result = ApiInfoResult.newBuilder().addAllUnreached(all.unreached());
            all.byNode().forEach((node, edge) -> {
                if (edge.getOpen()) {
                    result.addNodes(ApiNode.newBuilder()
                            .setUid(node)
                            .setName(node)
                            .setVersion(EdgeParts.VERSION)
                            .setNumClients(edge.getSessions())
                            .setNumUsers(edge.getUsers())
                            .setNumSubs(edge.getSubscriptions())
                            .setNumChannels(edge.getChannelCount())
                            .setUptime(edge.getUptimeSeconds()));
                }
            });
            return new ApiAnswer.Result(result.build());
        });
    }

    CompletableFuture<ApiAnswer> channels(ApiChannelsRequest request) {
        DescribeEdgeRequest asked = DescribeEdgeRequest.newBuilder()
                .setChannels(true)
                .setPattern(request.getPattern())
                .build();
        return steering.describe(asked).thenApply(all -> {
            Map<String, Integer> clients = new TreeMap<>();
            all.byNode()
                    .values()
                    .forEach(edge -> edge.getChannelsList()
                            .forEach(each -> clients.merge(each.getName(), each.getSessions(), Integer::sum)));
            if (all.byNode().values().stream().anyMatch(edge -> edge.getCut())) {
                return new ApiAnswer.Refused(Refusal.BAD_REQUEST.error("pattern: matches more than "
                        + EdgeLimits.CHANNELS_TOLD_MAX + " channels on one node (expected: a narrower pattern)"));
            }
            ApiChannelsResult.Builder result = ApiChannelsResult.newBuilder().addAllUnreached(all.unreached());
            clients.forEach((channel, count) -> result.putChannels(
                    channel, ApiChannel.newBuilder().setNumClients(count).build()));
            return new ApiAnswer.Result(result.build());
        });
    }

    private CompletableFuture<ApiAnswer> steer(SteerSessionsRequest.Builder request) {
        return steering.steer(request.build())
                .thenApply(all -> new ApiAnswer.Result(ApiSteerResult.newBuilder()
                        .addAllUnreached(all.unreached())
                        .build()));
    }

    private static SteerSessionsRequest.Builder of(String user, String client, String session) {
        return SteerSessionsRequest.newBuilder().setUser(user).setClient(client).setSession(session);
    }

    /** Why no session can follow a channel of that name; null: nothing speaks against it. */
    private @Nullable CompletableFuture<ApiAnswer> refusal(String channel) {
        try {
            parts.shards().locate(PrivateChannels.normalize(channel));
            return null;
        } catch (ReplicationException unknown) {
            return ApiAnswer.refused(unknown.error());
        }
    }
}

package dev.skein.server.gateway.api;

import com.google.protobuf.Message;
import dev.skein.core.ChannelName;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.edge.v1.ApiBroadcastRequest;
import dev.skein.proto.edge.v1.ApiChannelsRequest;
import dev.skein.proto.edge.v1.ApiDirectoryRequest;
import dev.skein.proto.edge.v1.ApiDisconnectRequest;
import dev.skein.proto.edge.v1.ApiFoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiHistoryRemoveRequest;
import dev.skein.proto.edge.v1.ApiHistoryResult;
import dev.skein.proto.edge.v1.ApiInfoRequest;
import dev.skein.proto.edge.v1.ApiParticipantsRequest;
import dev.skein.proto.edge.v1.ApiPublishRequest;
import dev.skein.proto.edge.v1.ApiReactionsRequest;
import dev.skein.proto.edge.v1.ApiRefreshRequest;
import dev.skein.proto.edge.v1.ApiRoomRequest;
import dev.skein.proto.edge.v1.ApiRoomsRequest;
import dev.skein.proto.edge.v1.ApiSubscribeRequest;
import dev.skein.proto.edge.v1.ApiTotalsRequest;
import dev.skein.proto.edge.v1.ApiUnreadRequest;
import dev.skein.proto.edge.v1.ApiUnsubscribeRequest;
import dev.skein.proto.edge.v1.HistoryRequest;
import dev.skein.proto.edge.v1.PresenceRequest;
import dev.skein.proto.edge.v1.PresenceStatsRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.access.ChangeRights;
import dev.skein.server.access.PartialRead;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.channel.ChannelRules;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.channel.FoldedHistories;
import dev.skein.server.gateway.channel.Histories;
import dev.skein.server.gateway.channel.MemberReads;
import dev.skein.server.gateway.channel.RoomMethods;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What applications' servers may ask for, once it is known who asks; each looks itself at what its caller may. Called on event loops. */
final class ApiMethods {

    private final EdgeParts parts;
    private final Codec codec;
    private final ApiPublishes publishes;
    private final ApiSteering steering;

    /** @param codec of who asks: what bytes it can be told */
    ApiMethods(EdgeSessions sessions, Codec codec) {
        this.parts = sessions.parts();
        this.codec = codec;
        this.publishes = new ApiPublishes(parts);
        this.steering = new ApiSteering(sessions);
    }

    CompletableFuture<ApiAnswer> publish(Caller caller, ApiPublishRequest request) {
        return publishes.publish(caller, request);
    }

    CompletableFuture<ApiAnswer> broadcast(Caller caller, ApiBroadcastRequest request) {
        return publishes.broadcast(caller, request);
    }

    CompletableFuture<ApiAnswer> subscribe(Caller caller, ApiSubscribeRequest request) {
        return managed(
                caller,
                request.getNamespace(),
                request.getChannel(),
                scope -> steering.subscribe(
                        request.toBuilder().setNamespace(scope).build()));
    }

    CompletableFuture<ApiAnswer> unsubscribe(Caller caller, ApiUnsubscribeRequest request) {
        return managed(
                caller,
                request.getNamespace(),
                request.getChannel(),
                scope -> steering.unsubscribe(
                        request.toBuilder().setNamespace(scope).build()));
    }

    CompletableFuture<ApiAnswer> disconnect(Caller caller, ApiDisconnectRequest request) {
        return managed(
                caller,
                request.getNamespace(),
                "",
                scope -> steering.disconnect(
                        request.toBuilder().setNamespace(scope).build()));
    }

    CompletableFuture<ApiAnswer> refresh(Caller caller, ApiRefreshRequest request) {
        return operated(caller, () -> steering.refresh(request));
    }

    CompletableFuture<ApiAnswer> channels(Caller caller, ApiChannelsRequest request) {
        return operated(caller, () -> steering.channels(request));
    }

    CompletableFuture<ApiAnswer> info(Caller caller, ApiInfoRequest request) {
        return operated(caller, steering::info);
    }

    /** What a tenant's key may do too, with its own users and channels. */
    private CompletableFuture<ApiAnswer> managed(
            Caller caller, String named, String channel, Function<String, CompletableFuture<ApiAnswer>> call) {
        String scope = caller.scope(named);
        Error denied = caller.mayManage(scope);
        if (denied == null && !scope.isEmpty()) {
            denied = parts.shards().namespace(scope).isEmpty()
                    ? parts.shards().unknown(scope)
                    : parts.shards().lacksLevel(FeatureLevel.SAFE_DEFAULTS, "the sessions of one namespace");
        }
        if (denied == null && !channel.isEmpty()) {
            String full = PrivateChannels.normalize(channel);
            denied = caller.mayManage(
                    full.contains(":") ? full.substring(0, full.indexOf(':')) : ChannelName.DEFAULT_NAMESPACE);
        }
        denied = denied == null ? caller.takeAdminCall() : denied;
        return denied == null ? call.apply(scope) : ApiAnswer.refused(denied);
    }

    /** What concerns the whole cluster. */
    private static CompletableFuture<ApiAnswer> operated(Caller caller, Supplier<CompletableFuture<ApiAnswer>> call) {
        dev.skein.proto.error.v1.Error denied = caller.mayOperate();
        return denied == null ? call.get() : ApiAnswer.refused(denied);
    }

    CompletableFuture<ApiAnswer> history(Caller caller, HistoryRequest request) {
        return approved(
                caller,
                request.getChannel(),
                caller::mayRead,
                () -> new Histories(parts, Requester.of(caller)).read(request).thenApply(this::history));
    }

    /** Over gRPC, the caller may be a user, about whom the subscribe hook has a say. */
    private CompletableFuture<ApiAnswer> approved(
            Caller caller,
            String channel,
            Function<String, @Nullable Error> check,
            Supplier<CompletableFuture<ApiAnswer>> read) {
        return caller.rights()
                .approveRead(
                        new PartialRead<>(List.of(channel)), true, parts.loops().here(0), () -> check.apply(channel))
                .thenCompose(denied -> denied == null ? read.get() : ApiAnswer.refused(denied));
    }

    CompletableFuture<ApiAnswer> foldedHistory(Caller caller, ApiFoldedHistoryRequest request) {
        return readHistory(
                request.getChannel(),
                new ChangeRights(caller).mayRead(List.of(request.getChannel()), request.getUser()),
                () -> new FoldedHistories(parts, Requester.of(caller))
                        .page(request, request.getUser())
                        .thenApply(page -> new ApiAnswer.Written(page.write())));
    }

    CompletableFuture<ApiAnswer> unread(Caller caller, ApiUnreadRequest request) {
        PartialRead<dev.skein.proto.edge.v1.Error> read = new PartialRead<>(request.getChannelsList());
        // A longer list is refused as a whole.
        if (request.getChannelsCount() <= Limits.UNREAD_CHANNELS_MAX) {
            read.check(channel -> ChannelRules.of(parts.shards(), channel)
                    .refusal(caller, Permission.PERMISSION_HISTORY, () -> false));
        }
        var failure = read.failure();
        return failure != null
                ? ApiAnswer.refused(failure)
                : read(
                        new ChangeRights(caller).mayRead(read.remaining(), request.getUser()),
                        () -> new FoldedHistories(parts, Requester.of(caller))
                                .unread(read, request.getLocal(), request.getUser()));
    }

    CompletableFuture<ApiAnswer> room(Caller caller, ApiRoomRequest request) {
        String channel;
        try {
            channel = RoomMethods.channelOf(request, request.getUser());
        } catch (IllegalArgumentException invalid) {
            return ApiAnswer.badRequest(String.valueOf(invalid.getMessage()));
        }
        return read(
                new ChangeRights(caller).mayRead(List.of(channel), request.getUser()),
                () -> rooms(caller).describe(request, request.getUser()));
    }

    CompletableFuture<ApiAnswer> participants(Caller caller, ApiParticipantsRequest request) {
        return read(
                new ChangeRights(caller).mayRead(List.of(request.getChannel()), request.getUser()),
                () -> rooms(caller).participants(request));
    }

    CompletableFuture<ApiAnswer> reactions(Caller caller, ApiReactionsRequest request) {
        return readHistory(
                request.getChannel(),
                new ChangeRights(caller).mayRead(List.of(request.getChannel()), request.getUser()),
                () -> rooms(caller).reactions(request).thenApply(ApiAnswer.Result::new));
    }

    CompletableFuture<ApiAnswer> rooms(Caller caller, ApiRoomsRequest request) {
        return read(
                new ChangeRights(caller).mayList(request.getNamespace(), request.getUser()),
                () -> rooms(caller)
                        .list(request, request.getUser())
                        .thenApply(page -> RoomMethods.written(page, caller)));
    }

    CompletableFuture<ApiAnswer> directory(Caller caller, ApiDirectoryRequest request) {
        return read(
                new ChangeRights(caller).mayCover(request.getNamespace(), request.getPrefix(), request.getUser()),
                () -> rooms(caller).directory(request, request.getUser()));
    }

    CompletableFuture<ApiAnswer> totals(Caller caller, ApiTotalsRequest request) {
        return read(
                new ChangeRights(caller).mayCover(request.getNamespace(), "", request.getUser()),
                () -> rooms(caller).totals(request.getNamespace(), request.getUser()));
    }

    CompletableFuture<ApiAnswer> markAllRead(Caller caller, ApiTotalsRequest request) {
        return read(
                new ChangeRights(caller).mayCover(request.getNamespace(), "", request.getUser()),
                () -> rooms(caller).markAllRead(request.getNamespace(), request.getUser()));
    }

    private RoomMethods rooms(Caller caller) {
        return new RoomMethods(parts, Requester.of(caller));
    }

    private CompletableFuture<ApiAnswer> readHistory(
            String channel, @Nullable Error denied, Supplier<CompletableFuture<ApiAnswer>> read) {
        var off = ChannelRules.of(parts.shards(), channel).historyOff();
        return denied == null && off != null ? ApiAnswer.refused(off) : answer(denied, read);
    }

    private static <T extends Message> CompletableFuture<ApiAnswer> read(
            @Nullable Error denied, Supplier<CompletableFuture<T>> read) {
        return answer(denied, () -> read.get().thenApply(ApiAnswer.Result::new));
    }

    private static CompletableFuture<ApiAnswer> answer(
            @Nullable Error denied, Supplier<CompletableFuture<ApiAnswer>> read) {
        return denied != null
                ? ApiAnswer.refused(denied)
                : read.get().exceptionally(failure -> new ApiAnswer.Refused(Refusal.of(PeerErrors.ofRead(failure))));
    }

    CompletableFuture<ApiAnswer> historyRemove(Caller caller, ApiHistoryRemoveRequest request) {
        return new ApiDeletions(parts).purge(caller, request);
    }

    CompletableFuture<ApiAnswer> presence(Caller caller, PresenceRequest request) {
        return approved(
                caller,
                request.getChannel(),
                caller::mayAsk,
                () -> new MemberReads(parts, Requester.of(caller))
                        .members(request.getChannel(), codec)
                        .thenApply(answer -> answer.hasError()
                                ? new ApiAnswer.Refused(answer.getError())
                                : new ApiAnswer.Result(answer.getPresence())));
    }

    CompletableFuture<ApiAnswer> presenceStats(Caller caller, PresenceStatsRequest request) {
        return approved(
                caller,
                request.getChannel(),
                caller::mayAsk,
                () -> new MemberReads(parts, Requester.of(caller))
                        .counts(request.getChannel())
                        .thenApply(answer -> answer.hasError()
                                ? new ApiAnswer.Refused(answer.getError())
                                : new ApiAnswer.Result(answer.getPresenceStats())));
    }

    private ApiAnswer history(Histories.Answer answer) {
        if (answer instanceof Histories.Answer.Refused refused) {
            return new ApiAnswer.Refused(refused.error());
        }
        Histories.Answer.Page page = (Histories.Answer.Page) answer;
        ApiHistoryResult.Builder result = ApiHistoryResult.newBuilder()
                .setEpoch(Publications.epoch(page.extent().epoch()))
                .setOffset(page.extent().lastSerial());
        page.publications().forEach(each -> result.addPublications(Publications.forApi(each, codec)));
        return new ApiAnswer.Result(result.build());
    }
}

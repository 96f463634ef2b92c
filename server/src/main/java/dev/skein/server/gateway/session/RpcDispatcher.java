package dev.skein.server.gateway.session;

import com.google.common.collect.Lists;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.edge.v1.ApiDirectoryRequest;
import dev.skein.proto.edge.v1.ApiFoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiParticipantsRequest;
import dev.skein.proto.edge.v1.ApiReactionsRequest;
import dev.skein.proto.edge.v1.ApiRoomRequest;
import dev.skein.proto.edge.v1.ApiRoomsRequest;
import dev.skein.proto.edge.v1.ApiTotalsRequest;
import dev.skein.proto.edge.v1.ApiUnreadRequest;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.RPCRequest;
import dev.skein.proto.edge.v1.RpcHistoryRequest;
import dev.skein.proto.edge.v1.RpcHistoryResult;
import dev.skein.proto.edge.v1.RpcPublishRequest;
import dev.skein.proto.edge.v1.RpcWatchRoomsRequest;
import dev.skein.server.access.PartialRead;
import dev.skein.server.gateway.channel.EdgeParts;
import dev.skein.server.gateway.channel.FoldedHistories;
import dev.skein.server.gateway.channel.Histories;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import java.util.List;

/** Checks and runs the {@link ReservedMethod}s, and passes other RPCs on to the hook. Used on the session's loop. */
record RpcDispatcher(EdgeParts parts, SessionParts session, Asking asking, SessionRooms rooms) {

    void call(int commandId, RPCRequest request) {
        ReservedMethod method = ReservedMethod.of(request);
        if (method == null) {
            asking.rpc(commandId, request);
            return;
        }
        try {
            switch (method) {
                case PUBLISH ->
                    publish(
                            commandId,
                            ReservedMethod.read(request, RpcPublishRequest.newBuilder())
                                    .build());
                case HISTORY ->
                    history(
                            commandId,
                            ReservedMethod.read(request, RpcHistoryRequest.newBuilder())
                                    .build());
                case FOLDED_HISTORY ->
                    folded(
                            commandId,
                            ReservedMethod.read(request, ApiFoldedHistoryRequest.newBuilder())
                                    .build());
                case UNREAD ->
                    unread(
                            commandId,
                            ReservedMethod.read(request, ApiUnreadRequest.newBuilder())
                                    .build());
                case ROOM ->
                    rooms.describe(
                            commandId,
                            ReservedMethod.read(request, ApiRoomRequest.newBuilder())
                                    .build());
                case PARTICIPANTS ->
                    rooms.participants(
                            commandId,
                            ReservedMethod.read(request, ApiParticipantsRequest.newBuilder())
                                    .build());
                case REACTIONS ->
                    rooms.reactions(
                            commandId,
                            ReservedMethod.read(request, ApiReactionsRequest.newBuilder())
                                    .build());
                case ROOMS ->
                    rooms.list(
                            commandId,
                            ReservedMethod.read(request, ApiRoomsRequest.newBuilder())
                                    .build());
                case DIRECTORY ->
                    rooms.directory(
                            commandId,
                            ReservedMethod.read(request, ApiDirectoryRequest.newBuilder())
                                    .build());
                case TOTALS ->
                    rooms.totals(
                            commandId,
                            ReservedMethod.read(request, ApiTotalsRequest.newBuilder())
                                    .build());
                case MARK_ALL_READ ->
                    rooms.markAllRead(
                            commandId,
                            ReservedMethod.read(request, ApiTotalsRequest.newBuilder())
                                    .build());
                case WATCH_ROOMS ->
                    rooms.watch(
                            commandId,
                            ReservedMethod.read(request, RpcWatchRoomsRequest.newBuilder())
                                    .build());
                case GATEWAYS -> {
                    ReservedMethod.readNothing(request);
                    reply(commandId, GatewayList.of(parts, session.client().id()));
                }
                case PING -> {
                    ReservedMethod.readNothing(request);
                    reply(commandId, Empty.getDefaultInstance());
                }
            }
        } catch (BadFrameException | IllegalArgumentException invalid) {
            session.client().refuse(commandId, Refusal.BAD_REQUEST.error(String.valueOf(invalid.getMessage())));
        }
    }

    private void publish(int commandId, RpcPublishRequest request) {
        requireChannel(request.getChannel());
        asking.publish(ClientPublish.of(commandId, request, session.credential().producerUser()));
    }

    private void history(int commandId, RpcHistoryRequest request) {
        requireChannel(request.getChannel());
        int limit = request.getLimit();
        Checks.check(limit >= 0 && limit <= EdgeLimits.HISTORY_MAX, "limit", limit, "1 to " + EdgeLimits.HISTORY_MAX);
        Checks.check(request.getBefore() >= 0, "before", request.getBefore(), "an offset");
        Checks.check(request.getIncludes() >= 0, "includes", request.getIncludes(), "an offset");
        asking.read(
                commandId,
                request.getChannel(),
                () -> new Histories(parts, session.credential().requester()).read(request),
                page -> reply(commandId, result(page)));
    }

    private void folded(int commandId, ApiFoldedHistoryRequest request) {
        requireChannel(request.getChannel());
        String user = session.credential().userUnlessNamed(request.getUser());
        asking.readAll(
                commandId,
                new PartialRead<>(List.of(request.getChannel())),
                true,
                () -> new FoldedHistories(parts, session.credential().requester()).page(request, user),
                page -> session.client().reply(ReservedMethod.reply(commandId, page.write())));
    }

    private void unread(int commandId, ApiUnreadRequest request) {
        int count = request.getChannelsCount();
        Checks.check(count <= Limits.UNREAD_CHANNELS_MAX, "channels", count, "1 to " + Limits.UNREAD_CHANNELS_MAX);
        String user = session.credential().userUnlessNamed(request.getUser());
        PartialRead<Error> read = new PartialRead<>(request.getChannelsList());
        asking.readAll(
                commandId,
                read,
                false,
                () -> new FoldedHistories(parts, session.credential().requester())
                        .unread(read, request.getLocal(), user),
                counts -> reply(commandId, counts));
    }

    private static RpcHistoryResult result(Histories.Answer.Page page) {
        RpcHistoryResult.Builder result = RpcHistoryResult.newBuilder()
                .setEpoch(Publications.epoch(page.extent().epoch()))
                .setOffset(page.extent().lastSerial())
                .setBefore(page.nextSerial() == 0 ? 0 : page.nextSerial() + 1);
        Lists.reverse(page.publications())
                .forEach(each -> result.addPublications(Publications.forApi(each, Codecs.JSON)));
        return result.build();
    }

    private static void requireChannel(String channel) {
        Checks.check(!channel.isEmpty(), "channel", "missing", "a channel");
    }

    private void reply(int commandId, Message result) {
        session.client().reply(ReservedMethod.reply(commandId, result));
    }
}

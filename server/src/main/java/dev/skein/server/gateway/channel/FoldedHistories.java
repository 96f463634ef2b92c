package dev.skein.server.gateway.channel;

import com.google.common.collect.Lists;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiFoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiUnread;
import dev.skein.proto.edge.v1.ApiUnreadResult;
import dev.skein.proto.edge.v1.Error;
import dev.skein.server.access.PartialRead;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.FoldedJson;
import dev.skein.server.peer.Requester;
import dev.skein.wire.FoldedQueries;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Folded history and unread counts for clients and the server API, after the permissions were checked. Thread-safe. */
public record FoldedHistories(EdgeParts parts, Requester requester) {
    public CompletableFuture<FoldedJson> page(ApiFoldedHistoryRequest request, String user) {

        FoldedHistoryRequest.Builder page = FoldedHistoryRequest.newBuilder()
                .setChannel(PrivateChannels.normalize(request.getChannel()))
                .setBefore(request.getBefore())
                .setLimit(request.getLimit())
                .setLocal(request.getLocal())
                .setIncludes(request.getIncludes())
                .setOutline(request.getOutline())
                .setAround(request.getAround())
                .setAtMs(request.getAt())
                .setFirstUnread(request.getFirstUnread())
                .setThread(request.getThread())
                .setPinned(request.getPinned())
                .setUser(user);
        if (request.hasAfter()) {
            page.setAfter(request.getAfter());
        }
        return parts.folded()
                .onBehalfOf(requester)
                .page(page.build(), EdgeLimits.HISTORY_MAX, EdgeLimits.ANSWER_BYTES_MAX)
                .thenApply(read -> new FoldedJson(
                        read,
                        request.getOutline(),
                        FoldedQueries.isNewest(page) && parts.folded().hasReplicaOf(page.getChannel())));
    }

    /** Counts the channels that remain of a read, and reports the refused ones. */
    public CompletableFuture<ApiUnreadResult> unread(PartialRead<Error> read, boolean local, String user) {
        List<String> written = read.remaining();
        return parts.folded()
                .onBehalfOf(requester)
                .unread(
                        new PartialRead<>(List.copyOf(Lists.transform(written, PrivateChannels::normalize))),
                        local,
                        user)
                .thenApply(response -> {
                    List<ApiUnread> counts = new ArrayList<>();
                    response.getCountsList()
                            .forEach(count -> counts.add(ApiChanges.count(written.get(counts.size()), count)));
                    return ApiUnreadResult.newBuilder()
                            .addAllCounts(read.merge(counts, ApiChanges::uncounted))
                            .build();
                });
    }
}

package dev.skein.server.gateway.channel;

import com.google.common.collect.Lists;
import dev.skein.proto.client.v1.CountUnreadRequest;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiFoldedHistoryRequest;
import dev.skein.proto.edge.v1.ApiFoldedHistoryResult;
import dev.skein.proto.edge.v1.ApiUnreadRequest;
import dev.skein.proto.edge.v1.ApiUnreadResult;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.peer.Requester;
import java.util.concurrent.CompletableFuture;

/** Folded history and unread counts for clients and the server API, after the permissions were checked. Thread-safe. */
public record FoldedHistories(EdgeParts parts, Requester requester) {
    public CompletableFuture<ApiFoldedHistoryResult> page(ApiFoldedHistoryRequest request, String user) {

        FoldedHistoryRequest page = FoldedHistoryRequest.newBuilder()
                .setChannel(PrivateChannels.normalize(request.getChannel()))
                .setBefore(request.getBefore())
                .setLimit(request.getLimit())
                .setLocal(request.getLocal())
                .setIncludes(request.getIncludes())
                .setOutline(request.getOutline())
                .setUser(user)
                .build();
        return parts.folded()
                .onBehalfOf(requester)
                .page(page, EdgeLimits.HISTORY_MAX, EdgeLimits.ANSWER_BYTES_MAX)
                .thenApply(request.getOutline() ? ApiChanges::outline : ApiChanges::page);
    }

    public CompletableFuture<ApiUnreadResult> unread(ApiUnreadRequest request, String user) {
        CountUnreadRequest count = CountUnreadRequest.newBuilder()
                .addAllChannels(Lists.transform(request.getChannelsList(), PrivateChannels::normalize))
                .setLocal(request.getLocal())
                .setUser(user)
                .build();
        return parts.folded().onBehalfOf(requester).unread(count).thenApply(response -> {
            ApiUnreadResult.Builder result = ApiUnreadResult.newBuilder();
            for (int i = 0; i < response.getCountsCount(); i++) {
                result.addCounts(ApiChanges.count(request.getChannels(i), response.getCounts(i)));
            }
            return result.build();
        });
    }
}

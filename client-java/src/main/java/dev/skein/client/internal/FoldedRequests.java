package dev.skein.client.internal;

import dev.skein.client.FoldedMessage;
import dev.skein.client.FoldedPage;
import dev.skein.client.FoldedQuery;
import dev.skein.client.Unread;
import dev.skein.client.internal.core.Channel;
import dev.skein.client.internal.core.Failures;
import dev.skein.client.internal.core.MessageReader;
import dev.skein.client.internal.core.Wire;
import dev.skein.client.internal.grpc.Requests;
import dev.skein.proto.client.v1.ChangesGrpc;
import dev.skein.proto.client.v1.CountUnreadRequest;
import dev.skein.proto.client.v1.CountUnreadResponse;
import dev.skein.proto.client.v1.FoldedHistoryRequest;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Reads folded history and unread counts. Thread-safe. */
record FoldedRequests(Requests requests, Duration timeout) {
    CompletableFuture<FoldedPage> page(FoldedQuery query) {
        FoldedHistoryRequest request = at(query.place())
                .setChannel(Channel.parse(query.channel()).full())
                .setThread(query.thread())
                .setPinned(query.pinned())
                .setLimit(query.limit())
                .setUser(query.user())
                .setLocal(query.localFrom().isPresent())
                .setIncludes(query.localFrom().orElse(0))
                .build();
        return requests.<FoldedHistoryResponse>read(
                        timeout,
                        (via, millis, answer) -> ChangesGrpc.newStub(via)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .foldedHistory(request, answer))
                .thenApply(response -> toPage(query, new MessageReader(request.getChannel()), response));
    }

    CompletableFuture<List<Unread>> unread(String user, List<String> channels) {
        if (channels.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        CountUnreadRequest request = CountUnreadRequest.newBuilder()
                .setUser(user)
                .addAllChannels(channels)
                .build();
        return requests.<CountUnreadResponse>send(
                        timeout,
                        true,
                        (via, millis, answer) -> ChangesGrpc.newStub(via)
                                .withDeadlineAfter(millis, TimeUnit.MILLISECONDS)
                                .countUnread(request, answer))
                .thenApply(response -> response.getCountsList().stream()
                        .map(count -> new Unread(
                                count.getChannel(),
                                count.getRead(),
                                count.getUnread(),
                                count.getMore(),
                                Wire.position(count.getPosition()),
                                count.hasError() ? Optional.of(Failures.of(count.getError())) : Optional.empty()))
                        .toList());
    }

    private static FoldedPage toPage(FoldedQuery query, MessageReader reader, FoldedHistoryResponse response) {
        long epoch = response.getPosition().getEpoch();
        List<FoldedMessage> messages = response.getMessagesList().stream()
                .map(folded -> reader.read(epoch, folded, response.getJson()))
                .toList();
        return new FoldedPage(
                messages,
                Wire.position(response.getPosition()),
                response.getRead(),
                Optional.of(response.getBefore()).filter(serial -> serial != 0).map(query::withBefore),
                response.hasAfter() ? Optional.of(query.withAfter(response.getAfter())) : Optional.empty(),
                Wire.unlessZero(response.getAnchor()));
    }

    private static FoldedHistoryRequest.Builder at(FoldedQuery.Place place) {
        FoldedHistoryRequest.Builder request = FoldedHistoryRequest.newBuilder();
        return switch (place) {
            case FoldedQuery.Place.Before(long serial) -> request.setBefore(serial);
            case FoldedQuery.Place.After(long serial) -> request.setAfter(serial);
            case FoldedQuery.Place.Around(long serial) -> request.setAround(serial);
            case FoldedQuery.Place.At(Instant time) -> request.setAtMs(time.toEpochMilli());
            case FoldedQuery.Place.FirstUnread _ -> request.setFirstUnread(true);
        };
    }
}

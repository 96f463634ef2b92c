package dev.skein.server.messaging.room;

import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.MarkAllReadResponse;
import dev.skein.proto.client.v1.Section;
import dev.skein.proto.client.v1.Totals;
import dev.skein.proto.client.v1.TotalsRequest;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.TotalsQuery;
import dev.skein.proto.node.v1.UnreadRoom;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.publish.Publisher;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.wire.SectionView;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Counts or marks what a user has not read in all their rooms. The caller has checked the permissions and named the
 * user. Futures fail with {@link ReplicationException}. Thread-safe.
 */
public record RoomTotals(RoomReads reads, Publisher.Parts publishing) {

    /** Rooms that one call marks. Only the call is charged to the user, because others have caused what is unread. */
    private static final int MARKED_MAX = 1_000;

    /** The user has left the room, or it was restored, since it was counted. */
    private static final Set<Reason> OVERTAKEN = Set.of(Reason.REASON_NOT_PARTICIPANT, Reason.REASON_TARGET_NOT_FOUND);

    public CompletableFuture<Totals> count(TotalsRequest request) {
        return ask(request, 0).thenApply(shards -> {
            Totals.Builder sum = Totals.newBuilder().setPartial(shards.partial());
            shards.found().stream()
                    .map(ReadRoomsResponse::getTotals)
                    .forEach(each -> sum.setUnread(sum.getUnread() + each.getUnread())
                            .setMentions(sum.getMentions() + each.getMentions())
                            .setRooms(sum.getRooms() + each.getRooms())
                            .setMoreUnread(sum.getMoreUnread() || each.getMoreUnread()));
            return sum.build();
        });
    }

    public CompletableFuture<MarkAllReadResponse> markAllRead(TotalsRequest request) {
        Loop loop = reads.source().loops().of(request.getUser().hashCode());
        return publishing
                .limits()
                .inTurn(request.getNamespace(), request.getUser(), () -> markUnread(request, loop), loop::execute);
    }

    private CompletableFuture<MarkAllReadResponse> markUnread(TotalsRequest request, Loop loop) {
        return ask(request, MARKED_MAX + 1)
                .thenComposeAsync(
                        shards -> {
                            List<UnreadRoom> unread = shards.complete().stream()
                                    .flatMap(shard -> shard.getUnreadList().stream())
                                    .toList();
                            Error tooSoon = unread.isEmpty()
                                    ? null
                                    : publishing.limits().takeMarkerOfAll(request.getNamespace(), request.getUser());
                            if (tooSoon != null) {
                                throw new ReplicationException(tooSoon);
                            }
                            Publisher publisher = new Publisher(publishing, loop);
                            CompletableFuture<?>[] markers = unread.stream()
                                    .limit(MARKED_MAX)
                                    .map(room -> mark(publisher, request.getUser(), room))
                                    .toArray(CompletableFuture<?>[]::new);
                            return CompletableFuture.allOf(markers)
                                    .thenApply(_ -> MarkAllReadResponse.newBuilder()
                                            .setRooms(markers.length)
                                            .setMore(unread.size() > MARKED_MAX)
                                            .build());
                        },
                        loop::execute);
    }

    private CompletableFuture<ListReader.Gathered<ReadRoomsResponse>> ask(TotalsRequest request, int roomsMax) {
        return RoomReads.checked(() -> {
            RoomReads.checkUser("user", request.getUser());
            return reads.askAll(
                    request.getNamespace(),
                    request.getUser(),
                    ReadRoomsRequest.newBuilder()
                            .setTotals(TotalsQuery.newBuilder().setRoomsMax(roomsMax)));
        });
    }

    private static CompletableFuture<Void> mark(Publisher publisher, String user, UnreadRoom room) {
        Section.Builder section = Section.newBuilder();
        section.addChannelsBuilder()
                .setChannel(room.getChannel())
                .addMessagesBuilder()
                .setUser(user)
                .getChangeBuilder()
                .setKind(ChangeKind.CHANGE_KIND_READ)
                .setTarget(room.getEnd().getSerial())
                .setEpoch(room.getEnd().getEpoch());
        CompletableFuture<Void> done = new CompletableFuture<>();
        publisher.publish(
                SectionView.of(section).with(PublishSection.newBuilder().setByUser(true)), 0, outcome -> {
                    if (outcome instanceof PublishOutcome.Refused refused
                            && !OVERTAKEN.contains(refused.error().getReason())) {
                        done.completeExceptionally(new ReplicationException(refused.error()));
                    } else {
                        done.complete(null);
                    }
                });
        return done;
    }
}

package dev.skein.server.gateway.protocol;

import dev.skein.proto.client.v1.OwnChange;
import dev.skein.proto.client.v1.Summary;
import dev.skein.proto.client.v1.SummaryOptions;
import dev.skein.proto.edge.v1.ChannelSummary;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.edge.v1.SummaryRequest;
import dev.skein.proto.edge.v1.UserChange;
import dev.skein.server.messaging.summary.SharedSummary;
import dev.skein.wire.ChangeKinds;

/** Summaries in the gateway's protocol. */
public final class SummaryPushes {
    /** @param channel as the client wrote it */
    private record Form(Codec codec, String channel) {}

    private SummaryPushes() {}

    public static SummaryOptions options(SummaryRequest request, String user) {
        return SummaryOptions.newBuilder()
                .setEveryChange(request.getEveryChange())
                .setBehindMax(request.getBehindMax())
                .setCountViewers(request.getCountViewers())
                .setUser(user)
                .build();
    }

    /** Encodes a summary once for all connections that get the same bytes. */
    public static byte[] of(Codec codec, String channel, SharedSummary shared) {
        return shared.encoded(
                new Form(codec, channel),
                summary -> codec.encode(Reply.newBuilder()
                        .setPush(Push.newBuilder()
                                .setChannel(channel)
                                .setPub(Publication.newBuilder().setSkeinSummary(written(summary))))
                        .build()));
    }

    private static ChannelSummary.Builder written(Summary summary) {
        ChannelSummary.Builder written = ChannelSummary.newBuilder()
                .setOffset(summary.getPosition().getSerial())
                .setTotalsOffset(summary.getTotalsSerial())
                .setViewers(summary.getViewers())
                .setOutdated(summary.getOutdated());
        summary.getRemovedList()
                .forEach(gap -> written.addRemovedBuilder()
                        .setFirst(gap.getFirstSerial())
                        .setLast(gap.getLastSerial()));
        summary.getTotalsList()
                .forEach(totals -> written.addTotalsBuilder()
                        .setOffset(totals.getSerial())
                        .putAllReactions(totals.getReactionsMap()));
        summary.getExpiriesList()
                .forEach(expiry -> written.addExpiriesBuilder()
                        .setOffset(expiry.getSerial())
                        .setExpiresInMs(expiry.getExpiresInMs()));
        summary.getOwnList().forEach(own -> written.addOwn(written(own)));
        summary.getRoomEventsList()
                .forEach(event -> written.addRoomEventsBuilder()
                        .setOffset(event.getSerial())
                        .setAuthor(event.getAuthor())
                        .setRoom(ApiRoomChanges.written(event.getChange())));
        return written.setMoreRoomEvents(summary.getMoreRoomEvents());
    }

    private static UserChange.Builder written(OwnChange own) {
        UserChange.Builder written = UserChange.newBuilder()
                .setOffset(own.getSerial())
                .setKind(ChangeKinds.word(own.getChange().getKind()))
                .setTarget(own.getChange().getTarget())
                .setReaction(own.getChange().getReaction());
        return own.getChange().hasRoom()
                ? written.setRoom(ApiRoomChanges.written(own.getChange().getRoom()))
                : written;
    }
}

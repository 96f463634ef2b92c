package dev.skein.server.gateway.channel;

import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.PresenceResult;
import dev.skein.proto.edge.v1.PresenceStatsResult;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.presence.MemberPage;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.MemberPushes;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.presence.PresenceDesk;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Who is in a channel, for those who ask. Whether they may is looked at before. Answers are replies without an id. Thread-safe. */
public final class MemberReads {

    private final PresenceDesk presence;
    private final Requester requester;

    public MemberReads(EdgeParts parts, Requester requester) {
        this.requester = requester;
        this.presence = parts.presence();
    }

    /** The members, as the codec can carry them. */
    public CompletableFuture<Reply.Builder> members(String channel, Codec codec) {
        return presence.members(
                        PrivateChannels.normalize(channel),
                        "",
                        EdgeLimits.MEMBERS_MAX + 1,
                        MemberReads::isTooMuch,
                        requester)
                .thenApply(pages -> answer(pages, codec))
                .exceptionally(MemberReads::failed);
    }

    /** How many there are. */
    public CompletableFuture<Reply.Builder> counts(String channel) {
        return presence.counts(PrivateChannels.normalize(channel), requester)
                .thenApply(counts -> Reply.newBuilder()
                        .setPresenceStats(PresenceStatsResult.newBuilder()
                                .setNumClients((int) counts.members())
                                .setNumUsers((int) counts.users())))
                .exceptionally(MemberReads::failed);
    }

    public static Reply.Builder failed(Throwable failure) {
        var error = PeerErrors.ofRead(failure);
        return refused(
                error.getReason() == Reason.REASON_PRESENCE_OFF ? Refusal.NOT_AVAILABLE.error() : Refusal.of(error));
    }

    private static Reply.Builder refused(Error error) {
        return Reply.newBuilder().setError(error);
    }

    /** More than a client can be sent is refused rather than cut: nobody could tell. */
    private static Reply.Builder answer(List<MemberPage> pages, Codec codec) {
        if (isTooMuch(pages)) {
            return refused(Refusal.LIMIT_EXCEEDED.error("presence: more than " + EdgeLimits.MEMBERS_MAX + " members or "
                    + EdgeLimits.ANSWER_BYTES_MAX + " bytes (expected: fewer; presence_stats counts them)"));
        }
        PresenceResult.Builder result = PresenceResult.newBuilder();
        pages.forEach(page -> page.members()
                .forEach(member -> result.putPresence(member.client(), MemberPushes.info(codec, member))));
        return Reply.newBuilder().setPresence(result);
    }

    private static boolean isTooMuch(List<MemberPage> pages) {
        long members = pages.stream().mapToLong(page -> page.members().size()).sum();
        long bytes = pages.stream()
                .flatMap(page -> page.members().stream())
                .mapToLong(MemberPushes::bytes)
                .sum();
        return members > EdgeLimits.MEMBERS_MAX || bytes > EdgeLimits.ANSWER_BYTES_MAX;
    }
}

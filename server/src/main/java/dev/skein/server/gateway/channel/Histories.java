package dev.skein.server.gateway.channel;

import dev.skein.core.ChannelName;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.HistoryRequest;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.RpcHistoryRequest;
import dev.skein.proto.edge.v1.StreamPosition;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.TailMessage;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.Positions;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.wire.JsonEscapes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Pages of the past, as the protocol asks for them. Thread-safe. */
public final class Histories {

    private static final int PAGE_DEFAULT = 50;

    private final EdgeParts parts;
    private final ChannelReads reads;

    public Histories(EdgeParts parts, Requester requester) {
        this.parts = parts;
        this.reads = parts.fanout().reads().onBehalfOf(requester);
    }

    /** What a read came to. */
    public sealed interface Answer {

        /** A page, and the serial at which the next one starts, or 0. */
        record Page(ChannelExtent extent, List<Publication> publications, long nextSerial) implements Answer {}

        /** There is none. */
        record Refused(Error error) implements Answer {}
    }

    /** Reads; whether it may be read was asked before. Never fails. */
    public CompletableFuture<Answer> read(HistoryRequest request) {
        boolean beforeFirst =
                request.getReverse() && request.hasSince() && request.getSince().getOffset() == 0;
        return ofChannel(
                request.getChannel(),
                channel -> beforeFirst
                        ? refused(Refusal.BAD_REQUEST.error("since.offset: 0 (expected: 1 or more, with reverse)"))
                        : read(request, channel.name(), channel.shard()));
    }

    /** The same for a valid {@code skein.history}, newest first. */
    public CompletableFuture<Answer> read(RpcHistoryRequest request) {
        long from = request.getBefore() == 0 ? ChannelQuery.NEWEST : request.getBefore() - 1;
        long needed = Math.max(request.getIncludes(), request.getBefore() - 1);
        int limit = request.getLimit() == 0 ? PAGE_DEFAULT : request.getLimit();
        return ofChannel(request.getChannel(), channel -> {
            if (from == 0) {
                return reads.head(channel.shard(), channel.name().full(), !request.getLocal())
                        .thenApply(extent -> new Answer.Page(extent, List.of(), 0));
            }
            ChannelQuery query = new ChannelQuery(
                    channel.name().full(), from, true, limit, EdgeLimits.ANSWER_BYTES_MAX, OptionalLong.empty());
            return reads.page(channel.shard(), query, !request.getLocal())
                    .thenCompose(page -> request.getLocal() && isBehind(page.extent(), needed)
                            ? reads.page(channel.shard(), query, true)
                            : CompletableFuture.completedFuture(page))
                    .thenApply(Histories::answer);
        });
    }

    /** A replica without an epoch has applied nothing yet. */
    private static boolean isBehind(ChannelExtent extent, long serial) {
        return extent.epoch() == 0 || extent.lastSerial() < serial;
    }

    private CompletableFuture<Answer> ofChannel(
            String written, Function<ShardMap.Located, CompletableFuture<Answer>> read) {
        ShardMap.Located channel;
        try {
            channel = parts.shards().locate(PrivateChannels.normalize(written));
        } catch (ReplicationException unknown) {
            return refused(Refusal.of(unknown.error()));
        }
        Error off = ChannelRules.of(parts.shards(), written).historyOff();
        return off != null
                ? refused(off)
                : read.apply(channel)
                        .exceptionally(failure -> new Answer.Refused(Refusal.of(PeerErrors.ofRead(failure))));
    }

    private CompletableFuture<Answer> read(HistoryRequest request, ChannelName channel, ShardId shard) {
        return reads.head(shard, channel.full(), true).thenCompose(extent -> {
            if (!isValid(request.getSince(), extent)) {
                return refused(Refusal.UNRECOVERABLE_POSITION.error());
            }
            long from = from(request, extent);
            if (request.getLimit() == 0 || from < 1 || from > extent.lastSerial()) {
                return CompletableFuture.completedFuture(new Answer.Page(extent, List.of(), 0));
            }
            int limit = request.getLimit() < 0
                    ? EdgeLimits.HISTORY_MAX
                    : Math.min(request.getLimit(), EdgeLimits.HISTORY_MAX);
            ChannelQuery query = new ChannelQuery(
                    channel.full(),
                    from,
                    request.getReverse(),
                    limit,
                    EdgeLimits.ANSWER_BYTES_MAX,
                    OptionalLong.empty());
            return reads.page(shard, query, true).thenApply(Histories::answer);
        });
    }

    private static boolean isValid(StreamPosition since, ChannelExtent extent) {
        OptionalLong epoch = Publications.epoch(since.getEpoch());
        return since.getEpoch().isEmpty()
                || (epoch.isPresent() && Positions.refusal(extent, epoch.getAsLong(), since.getOffset()) == null);
    }

    private static CompletableFuture<Answer> refused(Error error) {
        return CompletableFuture.completedFuture(new Answer.Refused(error));
    }

    private static long from(HistoryRequest request, ChannelExtent extent) {
        if (request.getReverse()) {
            return request.hasSince()
                    ? Math.min(request.getSince().getOffset() - 1, extent.lastSerial())
                    : extent.lastSerial();
        }
        return request.hasSince() ? Math.max(request.getSince().getOffset() + 1, 1) : Math.max(1, extent.firstSerial());
    }

    private static Answer answer(ChannelPage page) {
        List<Publication> publications = new ArrayList<>();
        long bytes = 0;
        long escapes = 0;
        for (TailMessage message : page.messages()) {
            // The replica has counted the bytes as they are stored.
            MessageBody body = message.stored().getBody();
            bytes += body.getSerializedSize();
            escapes += JsonEscapes.bytes(body.getHeadersList());
            if (escapes > 0 && bytes + escapes > EdgeLimits.ANSWER_BYTES_MAX && !publications.isEmpty()) {
                return new Answer.Page(page.extent(), publications, message.serial());
            }
            publications.add(Publications.of(message, page.extent().epoch()));
        }
        return new Answer.Page(page.extent(), publications, page.nextSerial());
    }
}

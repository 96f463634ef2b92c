package dev.skein.server.gateway.channel;

import dev.skein.core.ChannelName;
import dev.skein.core.ShardId;
import dev.skein.proto.edge.v1.Error;
import dev.skein.proto.edge.v1.HistoryRequest;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.StreamPosition;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ReplicationException;
import dev.skein.server.access.token.PrivateChannels;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.Positions;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.locate.ShardMap;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Pages of the past, as the protocol asks for them. Thread-safe. */
public final class Histories {

    private final EdgeParts parts;

    public Histories(EdgeParts parts) {
        this.parts = parts;
    }

    /** What a read came to. */
    public sealed interface Answer {

        /** A page. */
        record Page(ChannelExtent extent, List<Publication> publications) implements Answer {}

        /** There is none. */
        record Refused(Error error) implements Answer {}
    }

    /** Reads; whether it may be read was asked before. Never fails. */
    public CompletableFuture<Answer> read(HistoryRequest request) {
        ShardMap.Located channel;
        try {
            channel = parts.shards().locate(PrivateChannels.normalize(request.getChannel()));
        } catch (ReplicationException unknown) {
            return refused(Refusal.of(unknown.error()));
        }
        ChannelRules rules = ChannelRules.of(parts.shards(), request.getChannel());
        if (!rules.hasHistory()) {
            return refused(Refusal.NOT_AVAILABLE.error());
        }
        boolean beforeFirst =
                request.getReverse() && request.hasSince() && request.getSince().getOffset() == 0;
        return beforeFirst
                ? refused(Refusal.BAD_REQUEST.error("since.offset: 0 (expected: 1 or more, with reverse)"))
                : read(request, channel.name(), channel.shard())
                        .exceptionally(failure -> new Answer.Refused(Refusal.of(PeerErrors.ofRead(failure))));
    }

    private CompletableFuture<Answer> read(HistoryRequest request, ChannelName channel, ShardId shard) {
        ChannelReads reads = parts.fanout().reads();
        return reads.head(shard, channel.full(), true).thenCompose(extent -> {
            if (!isValid(request.getSince(), extent)) {
                return refused(Refusal.UNRECOVERABLE_POSITION.error());
            }
            long from = from(request, extent);
            if (request.getLimit() == 0 || from < 1 || from > extent.lastSerial()) {
                return CompletableFuture.completedFuture(new Answer.Page(extent, List.of()));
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
            return reads.page(shard, query, true).thenApply(page -> new Answer.Page(page.extent(), publications(page)));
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

    private static List<Publication> publications(ChannelPage page) {
        return page.messages().stream()
                .map(message -> Publications.of(message, page.extent().epoch()))
                .toList();
    }
}

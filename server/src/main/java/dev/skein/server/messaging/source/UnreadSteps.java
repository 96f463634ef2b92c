package dev.skein.server.messaging.source;

import com.google.common.collect.Lists;
import dev.skein.core.Limits;
import dev.skein.proto.client.v1.UnreadCount;
import dev.skein.proto.node.v1.ReadUnreadRequest;
import dev.skein.replication.ShardReplica;
import dev.skein.server.peer.Requester;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Counts unread messages in a local replica, in steps that are short enough to let other users read in between. */
public record UnreadSteps(ShardReplica replica, ReadUnreadRequest request) {

    /** The request must name a channel. */
    public CompletableFuture<List<UnreadCount>> run(ReaderPool readers, Requester requester) {
        int channelsPerStep = Math.max(1, Limits.UNREAD_MAX / Math.max(1, request.getUnreadMax()));
        List<List<String>> parts = Lists.partition(request.getChannels().getChannelsList(), channelsPerStep);
        return readers.readInSteps(requester, Lists.transform(parts, this::step))
                .thenApply(counts -> counts.stream().flatMap(List::stream).toList());
    }

    private Supplier<List<UnreadCount>> step(List<String> channels) {
        ReadUnreadRequest.Builder part = request.toBuilder();
        part.getChannelsBuilder().clearChannels().addAllChannels(channels);
        return () -> replica.countUnread(part.build());
    }
}

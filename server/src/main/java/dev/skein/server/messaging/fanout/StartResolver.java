package dev.skein.server.messaging.fanout;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.client.v1.Position;
import dev.skein.proto.client.v1.ResumeTokenContent;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.Mutation;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.TailMessage;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.messaging.source.Positions;
import dev.skein.server.peer.Requester;
import dev.skein.wire.Errors;
import dev.skein.wire.ResumeTokens;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns what a client asks for into the first serial to send. A position that the nearest replica knows needs no leader, so that a
 * resume works while a shard has none; everything that depends on "now" is confirmed with the leader. Thread-safe.
 */
final class StartResolver {

    private final ChannelReads reads;
    private final String clusterId;

    StartResolver(ChannelReads reads, String clusterId) {
        this.reads = reads;
        this.clusterId = clusterId;
    }

    StartResolver onBehalfOf(Requester requester) {
        return new StartResolver(reads.onBehalfOf(requester), clusterId);
    }

    /** Fails with {@link ReplicationException}. */
    CompletableFuture<StartPoint> resolve(ShardId shard, String channel, Start start) {
        return switch (start.getFromCase()) {
            case LATEST, FROM_NOT_SET ->
                confirmedHead(shard, channel).thenApply(extent -> at(extent, extent.lastSerial() + 1));
            case LAST ->
                confirmedHead(shard, channel).thenCompose(extent -> last(shard, channel, extent, start.getLast()));
            case SERIAL -> atSerial(shard, channel, start.getSerial());
            case SINCE_MS -> since(shard, channel, sinceMillis(start));
            case POSITION -> after(shard, channel, start.getPosition());
            case RESUME_TOKEN -> resume(shard, channel, start.getResumeToken());
        };
    }

    /** The time before which no message is wanted; 0 if the start names none. The field is unsigned on the wire. */
    static long sinceMillis(Start start) {
        return start.getSinceMs() < 0 ? Long.MAX_VALUE : start.getSinceMs();
    }

    private CompletableFuture<StartPoint> atSerial(ShardId shard, String channel, long serial) {
        if (serial < 1) {
            return refuse(Reason.REASON_INVALID_ARGUMENT, Checks.text("start.serial", serial, "1 or more"));
        }
        return head(shard, channel, serial - 1).thenApply(extent -> {
            checkReached(extent, serial - 1);
            return at(extent, serial);
        });
    }

    /** The last serials may include removed messages, and only a replica's index knows how many. */
    private CompletableFuture<StartPoint> last(ShardId shard, String channel, ChannelExtent extent, int count) {
        long from = lastN(extent, count);
        if (count == 0 || from <= extent.firstSerial()) {
            return CompletableFuture.completedFuture(at(extent, from));
        }
        ChannelQuery first = ChannelQuery.forward(channel, from, 1, 1).withWindow(Integer.toUnsignedLong(count));
        return reads.page(shard, first, true).thenApply(page -> at(extent, Math.min(from, firstSerial(page))));
    }

    private CompletableFuture<StartPoint> since(ShardId shard, String channel, long sinceMillis) {
        ChannelQuery first = new ChannelQuery(channel, 1, false, 1, 1, OptionalLong.of(sinceMillis));
        return reads.page(shard, first, true).thenApply(page -> at(page.extent(), firstSerial(page)));
    }

    private CompletableFuture<StartPoint> after(ShardId shard, String channel, Position position) {
        long seen = position.getSerial();
        if (seen < 0) {
            return refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("start.position.serial", Long.toUnsignedString(seen), "0 or more"));
        }
        return head(shard, channel, seen)
                .thenCompose(extent -> extent.epoch() == position.getEpoch() || isBeforeHistory(position)
                        ? CompletableFuture.completedFuture(extent)
                        : confirmedHead(shard, channel))
                .thenApply(extent -> {
                    Error refusal =
                            isBeforeHistory(position) ? null : Positions.refusal(extent, position.getEpoch(), seen);
                    if (refusal != null) {
                        throw new ReplicationException(refusal);
                    }
                    checkReached(extent, seen);
                    long ancestor = position.getEpoch() == extent.epoch() ? 0 : position.getEpoch();
                    return new StartPoint(extent.epoch(), nextAfter(seen), extent.lastSerial(), ancestor);
                });
    }

    private CompletableFuture<StartPoint> resume(ShardId shard, String channel, ByteString token) {
        Optional<ResumeTokenContent> decoded = ResumeTokens.decode(token);
        if (decoded.isEmpty()) {
            return refuse(
                    Reason.REASON_INVALID_TOKEN,
                    Checks.text("start.resume_token", token.size() + " bytes", "an unmodified resume token"));
        }
        ResumeTokenContent content = decoded.get();
        Error foreign = foreign(content, channel);
        Position position = content.getPosition();
        if (foreign == null) {
            return after(shard, channel, position);
        }
        if (!withoutNamespace(content.getChannel()).equals(withoutNamespace(channel))) {
            return CompletableFuture.failedFuture(new ReplicationException(foreign));
        }
        // A restore may change the cluster and the namespace's name. The random epoch proves the descent.
        return confirmedHead(shard, channel)
                .thenCompose(extent -> extent.sharedWith(position.getEpoch()).isPresent()
                        ? after(shard, channel, position)
                        : CompletableFuture.failedFuture(new ReplicationException(foreign)));
    }

    private @Nullable Error foreign(ResumeTokenContent token, String channel) {
        if (!token.getClusterId().equals(clusterId)) {
            return Errors.of(
                    Reason.REASON_FOREIGN_TOKEN,
                    Checks.text("start.resume_token cluster", token.getClusterId(), clusterId));
        }
        return token.getChannel().equals(channel)
                ? null
                : Errors.of(
                        Reason.REASON_INVALID_TOKEN,
                        Checks.text("start.resume_token channel", token.getChannel(), channel));
    }

    private static String withoutNamespace(String channel) {
        return channel.substring(channel.indexOf(':') + 1);
    }

    /** Given out before the channel had an epoch: whatever epoch it has now, the client has seen nothing of another. */
    private static boolean isBeforeHistory(Position position) {
        return position.getEpoch() == 0 && position.getSerial() == 0;
    }

    /**
     * The extent, from a replica that has come at least as far as the client if there is one. Epoch 0 is that of a replica which hasn't
     * heard of the shard's policy yet, so it says nothing.
     */
    private CompletableFuture<ChannelExtent> head(ShardId shard, String channel, long seen) {
        return reads.head(shard, channel, false)
                .thenCompose(extent -> seen <= extent.lastSerial() && extent.epoch() != 0
                        ? CompletableFuture.completedFuture(extent)
                        : confirmedHead(shard, channel));
    }

    private CompletableFuture<ChannelExtent> confirmedHead(ShardId shard, String channel) {
        return reads.head(shard, channel, true);
    }

    /** The one place where a position seen becomes the next serial wanted. */
    static long nextAfter(long seen) {
        return seen + (Mutation.RESUME_OFF_BY_ONE.isOn() ? 2 : 1);
    }

    private static long lastN(ChannelExtent extent, int count) {
        long from = extent.lastSerial() - Integer.toUnsignedLong(count) + 1;
        return Math.max(Math.max(1, extent.firstSerial()), from);
    }

    /** A gap comes first like a message, since it has to be told; an empty page that doesn't reach the end leaves the rest to reading. */
    private static long firstSerial(ChannelPage page) {
        LongStream messages = page.messages().stream().mapToLong(TailMessage::serial);
        LongStream gaps = page.gaps().stream().mapToLong(HistoryGap::getFirstSerial);
        long rest = page.nextSerial() != 0 ? page.nextSerial() : page.extent().lastSerial() + 1;
        return LongStream.concat(messages, gaps).min().orElse(rest);
    }

    private static StartPoint at(ChannelExtent extent, long nextSerial) {
        return new StartPoint(extent.epoch(), nextSerial, extent.lastSerial());
    }

    private static void checkReached(ChannelExtent extent, long seen) {
        if (seen > extent.lastSerial()) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_FUTURE_POSITION, Checks.text("serial", seen, "at most " + extent.lastSerial())));
        }
    }

    private static CompletableFuture<StartPoint> refuse(Reason reason, String text) {
        return CompletableFuture.failedFuture(new ReplicationException(Errors.of(reason, text)));
    }
}

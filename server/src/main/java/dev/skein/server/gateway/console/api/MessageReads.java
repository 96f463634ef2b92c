package dev.skein.server.gateway.console.api;

import dev.skein.core.Checks;
import dev.skein.core.Limits;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.ReplicationException;
import dev.skein.server.messaging.source.ChannelReads;
import dev.skein.server.peer.locate.ShardMap;
import dev.skein.server.peer.locate.ShardMap.Located;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads a channel's history for the message browser. Needs the permission {@code history}. Thread-safe. */
final class MessageReads {

    private static final int PAGE_MESSAGES = 50;

    private final ShardMap shards;
    private final ChannelReads ofNode;

    MessageReads(ShardMap shards, ChannelReads reads) {
        this.shards = shards;
        this.ofNode = reads;
    }

    /** Messages and gaps, newest first, from the serial {@code from} or else from the channel's last one. */
    CompletableFuture<ObjectNode> page(Arguments arguments, Operator operator) {
        Located channel = shards.locate(operator.readable(arguments));
        ChannelReads reads = ofNode.onBehalfOf(operator.requester());
        long from = arguments.number("from", 1).orElse(Long.MAX_VALUE);
        String name = channel.name().full();
        return reads.head(channel.shard(), name, true)
                .thenApply(extent -> Math.min(from, extent.lastSerial()))
                .thenCompose(newest -> reads.page(channel.shard(), backward(name, Math.max(1, newest)), true))
                .thenApply(page -> json(channel, page));
    }

    /** One message with its whole payload. */
    CompletableFuture<ObjectNode> message(Arguments arguments, Operator operator) {
        Located channel = shards.locate(operator.readable(arguments));
        ChannelReads reads = ofNode.onBehalfOf(operator.requester());
        long serial = arguments.requiredNumber("serial", 1);
        long epoch = arguments.epoch();
        ChannelQuery query = ChannelQuery.forward(channel.name().full(), serial, 1, Limits.HISTORY_PAGE_BYTES_MAX);
        return reads.page(channel.shard(), query, true)
                .thenApply(page -> page.messages().stream()
                        .filter(message -> message.serial() == serial
                                && (epoch == 0 || epoch == page.extent().epoch()))
                        .findFirst()
                        .map(MessageJson::whole)
                        .orElseThrow(() -> new ReplicationException(
                                Reason.REASON_NOT_FOUND, Checks.text("serial", serial, "that of a retained message"))));
    }

    /** The serial of the first message at or after a time; null if there is none. */
    CompletableFuture<ObjectNode> seek(Arguments arguments, Operator operator) {
        Located channel = shards.locate(operator.readable(arguments));
        ChannelReads reads = ofNode.onBehalfOf(operator.requester());
        ChannelQuery query = new ChannelQuery(
                channel.name().full(),
                0,
                false,
                1,
                Limits.HISTORY_PAGE_BYTES_MAX,
                OptionalLong.of(arguments.requiredNumber("sinceMs", 0)));
        return reads.page(channel.shard(), query, true).thenApply(page -> {
            // A page can end in gaps before it reaches a message.
            long serial = page.messages().isEmpty()
                    ? page.nextSerial()
                    : page.messages().get(0).serial();
            return serial >= 1 && serial <= page.extent().lastSerial()
                    ? MessageJson.object().put("serial", serial)
                    : MessageJson.object().putNull("serial");
        });
    }

    /** A page of a channel's members, in the order of their client ids. */
    CompletableFuture<ObjectNode> members(Arguments arguments, Operator operator) {
        String written = arguments.requiredText("channel");
        operator.require(caller -> caller.mayAsk(written));
        Located channel = shards.locate(written);
        ChannelReads reads = ofNode.onBehalfOf(operator.requester());
        String name = channel.name().full();
        return reads.members(channel.shard(), name, arguments.text("after"), PAGE_MESSAGES)
                .thenCombine(reads.memberCounts(channel.shard(), name), (page, counts) -> {
                    ObjectNode json = MessageJson.object()
                            .put("count", counts.members())
                            .put("users", counts.users())
                            .put("more", page.more());
                    ArrayNode members = json.putArray("members");
                    page.members()
                            .forEach(member -> members.addObject()
                                    .put("client", member.client())
                                    .put("user", member.user())
                                    .set("info", MessageJson.bytes(member.info(), MessageJson.PREVIEW_BYTES))
                                    .set("data", MessageJson.bytes(member.channelInfo(), MessageJson.PREVIEW_BYTES)));
                    return json;
                });
    }

    private static ChannelQuery backward(String channel, long from) {
        return new ChannelQuery(
                channel, from, true, PAGE_MESSAGES, Limits.HISTORY_PAGE_BYTES_MAX, OptionalLong.empty());
    }

    private static ObjectNode json(Located channel, ChannelPage page) {
        List<ObjectNode> rows = new ArrayList<>();
        page.messages().forEach(message -> rows.add(MessageJson.preview(message)));
        page.gaps()
                .forEach(gap -> rows.add(MessageJson.gap(gap.getFirstSerial(), gap.getLastSerial(), gap.getCause())));
        rows.sort(Comparator.comparingLong(row -> -row.path("serial").asLong()));
        ObjectNode json = MessageJson.object()
                .put("channel", channel.name().full())
                .put("shard", channel.shard().number())
                .put("epoch", Long.toUnsignedString(page.extent().epoch()))
                .put("firstSerial", page.extent().firstSerial())
                .put("lastSerial", page.extent().lastSerial());
        json.putArray("rows").addAll(rows);
        return json;
    }
}

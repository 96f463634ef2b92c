package dev.skein.server.admin.groups;

import dev.skein.core.ChannelName;
import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.FailingMessagesRequest;
import dev.skein.proto.admin.v1.FailingMessagesResponse;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.InspectShardRequest;
import dev.skein.replication.ReplicationException;
import dev.skein.server.consumer.ConsumerGroups;
import dev.skein.server.consumer.ShardDefinitions;
import dev.skein.wire.ChannelHash;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Validates requests to retry or skip failing messages, and sends them to the shards' leaders. Thread-safe. */
final class FailingMessageCalls {
    private final ConsumerGroups groups;

    FailingMessageCalls(ConsumerGroups groups) {
        this.groups = groups;
    }

    CompletableFuture<FailingMessagesResponse> retry(FailingMessagesRequest request) {
        Checks.check(request.getSerial() >= 0, "serial", request.getSerial(), "1 or more");
        return send(request, InspectShardRequest.newBuilder()::setRetry);
    }

    CompletableFuture<FailingMessagesResponse> skip(FailingMessagesRequest request) {
        Checks.check(request.getSerial() >= 1, "serial", request.getSerial(), "1 or more");
        return send(request, InspectShardRequest.newBuilder()::setSkip).thenApply(response -> {
            if (response.getMessages() == 0) {
                throw new ReplicationException(
                        Reason.REASON_NOT_FOUND, Checks.text("serial", request.getSerial(), "a failing message"));
            }
            return response;
        });
    }

    private CompletableFuture<FailingMessagesResponse> send(
            FailingMessagesRequest request, Function<FailingMessagesRequest, InspectShardRequest.Builder> action) {
        ChannelPattern pattern = ShardDefinitions.channels(groups.find(request.getName()));
        List<ShardId> shards = ShardDefinitions.shards(groups.state(), pattern);
        FailingMessagesRequest.Builder selection = request.toBuilder();
        if (request.getChannel().isEmpty()) {
            Checks.check(request.getSerial() == 0, "channel", "not set", "the channel of the serial");
        } else {
            String channel = ChannelName.parse(request.getChannel()).full();
            Checks.check(pattern.covers(channel), "channel", channel, "one that matches " + pattern);
            selection.setChannel(channel);
            if (shards.size() > 1) {
                shards = List.of(shards.get(ChannelHash.shardOf(channel, shards.size())));
            }
        }
        return groups.act(shards, action.apply(selection.build()).build())
                .thenApply(messages -> FailingMessagesResponse.newBuilder()
                        .setMessages(messages)
                        .build());
    }
}

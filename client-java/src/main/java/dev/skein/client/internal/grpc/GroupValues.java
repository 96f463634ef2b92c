package dev.skein.client.internal.grpc;

import dev.skein.client.groups.Group;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.GroupUpdate;
import dev.skein.client.groups.Webhook;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.FailingMessage;
import dev.skein.proto.admin.v1.GroupDescription;
import dev.skein.proto.admin.v1.GroupLag;
import dev.skein.proto.admin.v1.WebhookSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Translates consumer groups between the API and the wire. */
final class GroupValues {
    private GroupValues() {}

    static dev.skein.proto.admin.v1.GroupSpec spec(GroupSpec spec) {
        var wire = dev.skein.proto.admin.v1.GroupSpec.newBuilder()
                .setName(spec.name())
                .setChannels(spec.channels())
                .setUnordered(!spec.ordered())
                .setLeaseMs((int) spec.lease().toMillis())
                .setAttemptsMax(spec.attemptsMax())
                .setBackoffMinMs((int) spec.backoffMin().toMillis())
                .setBackoffMaxMs((int) spec.backoffMax().toMillis())
                .setDeadLetterChannel(spec.deadLetterChannel().orElse(""));
        spec.webhook().map(GroupValues::webhook).ifPresent(wire::setWebhook);
        return wire.build();
    }

    static dev.skein.proto.admin.v1.GroupUpdate update(GroupUpdate update) {
        var wire = dev.skein.proto.admin.v1.GroupUpdate.newBuilder()
                .setLeaseMs((int) update.lease().toMillis())
                .setAttemptsMax(update.attemptsMax())
                .setBackoffMinMs((int) update.backoffMin().toMillis())
                .setBackoffMaxMs((int) update.backoffMax().toMillis());
        update.deadLetterChannel().ifPresent(wire::setDeadLetterChannel);
        update.webhook().map(GroupValues::webhook).ifPresent(wire::setWebhook);
        return wire.build();
    }

    static WebhookSpec webhook(Webhook webhook) {
        return WebhookSpec.newBuilder()
                .setUrl(webhook.url())
                .setSecret(webhook.secret().orElse(""))
                .setBatchMessagesMax(webhook.batchMessagesMax())
                .setTimeoutMs((int) webhook.timeout().toMillis())
                .setConcurrency(webhook.concurrency())
                .build();
    }

    static dev.skein.proto.admin.v1.GroupStart start(GroupStart start) {
        var wire = dev.skein.proto.admin.v1.GroupStart.newBuilder();
        if (start.equals(GroupStart.earliest())) {
            return wire.setEarliest(true).build();
        }
        return start.time()
                .map(time -> wire.setSinceMs(time.toEpochMilli()))
                .orElseGet(() -> wire.setLatest(true))
                .build();
    }

    static Group group(ConsumerGroup group) {
        GroupStart start = switch (group.getStart().getFromCase()) {
            case EARLIEST -> GroupStart.earliest();
            case SINCE_MS -> GroupStart.at(Instant.ofEpochMilli(group.getStart().getSinceMs()));
            default -> GroupStart.latest();
        };
        return new Group(
                spec(group.getSpec()),
                group.getId(),
                group.getGeneration(),
                start,
                group.getPaused(),
                Instant.ofEpochMilli(group.getCreatedMs()),
                Instant.ofEpochMilli(group.getStartedMs()));
    }

    static GroupStatus status(GroupDescription description) {
        return new GroupStatus(
                group(description.getGroup()),
                lag(description.getTotal()),
                description.getShardsList().stream()
                        .map(shard -> new GroupStatus.Shard(
                                shard.getShard(), shard.getLeader(), lag(shard.getLag()), text(shard.getProblem())))
                        .toList(),
                description.getWorkersList().stream()
                        .map(worker -> new GroupStatus.Member(worker.getName(), worker.getNode(), worker.getInFlight()))
                        .toList(),
                description.getWorkerCount(),
                description.getShardsUnavailable(),
                description.getFailingList().stream().map(GroupValues::failing).toList(),
                description.getTotal().getLost());
    }

    private static GroupStatus.Failing failing(FailingMessage message) {
        return new GroupStatus.Failing(
                message.getChannel(),
                message.getSerial(),
                message.getAttempts(),
                message.getReason(),
                Optional.of(message.getRetryMs()).filter(millis -> millis != 0).map(Instant::ofEpochMilli),
                text(message.getProblem()));
    }

    private static GroupSpec spec(dev.skein.proto.admin.v1.GroupSpec spec) {
        return new GroupSpec(
                spec.getName(),
                spec.getChannels(),
                !spec.getUnordered(),
                Duration.ofMillis(spec.getLeaseMs()),
                spec.getAttemptsMax(),
                Duration.ofMillis(spec.getBackoffMinMs()),
                Duration.ofMillis(spec.getBackoffMaxMs()),
                text(spec.getDeadLetterChannel()),
                spec.hasWebhook() ? Optional.of(webhook(spec.getWebhook())) : Optional.empty());
    }

    private static Webhook webhook(WebhookSpec webhook) {
        return new Webhook(
                webhook.getUrl(),
                text(webhook.getSecret()),
                webhook.getBatchMessagesMax(),
                Duration.ofMillis(webhook.getTimeoutMs()),
                webhook.getConcurrency());
    }

    private static GroupStatus.Lag lag(GroupLag lag) {
        return new GroupStatus.Lag(
                lag.getMessages(),
                Duration.ofMillis(lag.getLagMs()),
                lag.getInFlight(),
                lag.getRetrying(),
                lag.getDeadLetters(),
                lag.getEstimated());
    }

    private static Optional<String> text(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(text);
    }
}

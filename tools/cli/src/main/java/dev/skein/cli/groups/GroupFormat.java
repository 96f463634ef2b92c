package dev.skein.cli.groups;

import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.groups.Group;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.GroupStatus.Lag;
import dev.skein.client.groups.Webhook;
import dev.skein.core.text.Durations;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Consumer groups as text and JSON. */
final class GroupFormat {
    private GroupFormat() {}

    static Map<String, Object> json(Group group, boolean withSecret) {
        GroupSpec spec = group.spec();
        return Json.of(
                "name", spec.name(),
                "channels", spec.channels(),
                "ordered", spec.ordered(),
                "paused", group.paused(),
                "from", group.start().toString(),
                "id", group.id(),
                "generation", group.generation(),
                "created", group.created().toString(),
                "started", group.started().toString(),
                "leaseMs", spec.lease().toMillis(),
                "attemptsMax", spec.attemptsMax(),
                "backoffMinMs", spec.backoffMin().toMillis(),
                "backoffMaxMs", spec.backoffMax().toMillis(),
                "deadLetterChannel", spec.deadLetterChannel().orElse(null),
                "webhook",
                        spec.webhook().map(webhook -> json(webhook, withSecret)).orElse(null));
    }

    private static Map<String, Object> json(Webhook webhook, boolean withSecret) {
        Map<String, Object> json = Json.of(
                "url", webhook.url(),
                "batchMessagesMax", webhook.batchMessagesMax(),
                "timeoutMs", webhook.timeout().toMillis(),
                "concurrency", webhook.concurrency());
        webhook.secret().filter(secret -> withSecret).ifPresent(secret -> json.put("secret", secret));
        return json;
    }

    private static Map<String, Object> json(Lag lag) {
        return Json.of(
                "messages", lag.messages(),
                "seconds", lag.age().toMillis() / 1e3,
                "inFlight", lag.inFlight(),
                "retrying", lag.retrying(),
                "deadLetters", lag.deadLetters(),
                "estimated", lag.estimated());
    }

    private static Map<String, Object> json(GroupStatus.Failing message) {
        return Json.of(
                "channel", message.channel(),
                "serial", message.serial(),
                "attempts", message.attempts(),
                "reason", message.reason(),
                "nextAttempt", message.nextAttempt().map(Instant::toString).orElse(null),
                "problem", message.problem().orElse(null));
    }

    static Map<String, Object> summary(GroupStatus status) {
        Map<String, Object> json = json(status.group(), false);
        json.put("lag", json(status.lag()));
        json.put("lost", status.lost());
        json.put("workerCount", status.workerCount());
        json.put("shardsUnavailable", status.shardsUnavailable());
        return json;
    }

    static Map<String, Object> details(GroupStatus status) {
        Map<String, Object> json = summary(status);
        json.put(
                "shards",
                status.shards().stream()
                        .map(shard -> Json.of(
                                "shard", shard.shard(),
                                "leader", shard.leader(),
                                "lag", json(shard.lag()),
                                "problem", shard.problem().orElse(null)))
                        .toList());
        json.put(
                "workers",
                status.workers().stream()
                        .map(worker ->
                                Json.of("name", worker.name(), "node", worker.node(), "inFlight", worker.inFlight()))
                        .toList());
        json.put("failing", status.failing().stream().map(GroupFormat::json).toList());
        return json;
    }

    static Output.Table table(List<GroupStatus> groups) {
        Output.Table table =
                new Output.Table("GROUP", "CHANNELS", "MODE", "STATE", "WORKERS", "LAG", "SECONDS", "RETRYING", "DEAD");
        for (GroupStatus status : groups) {
            GroupSpec spec = status.group().spec();
            Lag lag = status.lag();
            table.row(
                    spec.name(),
                    spec.channels(),
                    mode(spec) + (spec.webhook().isPresent() ? " webhook" : ""),
                    state(status),
                    status.workerCount(),
                    messages(lag),
                    seconds(lag),
                    lag.retrying(),
                    lag.deadLetters());
        }
        return table;
    }

    static String headline(GroupStatus status) {
        return "group " + status.group().name() + " on " + status.group().spec().channels() + ": " + state(status)
                + ", " + status.workerCount() + (status.workerCount() == 1 ? " worker" : " workers") + ", lag "
                + messages(status.lag()) + " messages and " + seconds(status.lag()) + " s";
    }

    static List<String> lines(GroupStatus status) {
        Group group = status.group();
        GroupSpec spec = group.spec();
        List<String> lines = new ArrayList<>();
        lines.add(headline(status));
        lines.add(mode(spec) + ", lease " + Durations.format(spec.lease()) + ", backoff "
                + Durations.format(spec.backoffMin()) + " to " + Durations.format(spec.backoffMax()) + ", "
                + spec.deadLetterChannel()
                        .map(channel -> "dead letters to " + channel + " after " + spec.attemptsMax() + " attempts")
                        .orElse("unlimited attempts"));
        lines.add("started " + group.started() + " from " + group.start());
        if (status.lost() > 0) {
            lines.add("messages lost to retention since then: " + status.lost());
        }
        spec.webhook()
                .ifPresent(webhook -> lines.add("webhook " + webhook.url() + ", batch " + webhook.batchMessagesMax()
                        + ", timeout " + Durations.format(webhook.timeout()) + ", concurrency "
                        + webhook.concurrency()));
        lines.add("");
        lines.addAll(shards(status).lines());
        if (!status.workers().isEmpty()) {
            Output.Table workers = new Output.Table("WORKER", "NODE", "IN FLIGHT");
            status.workers().forEach(worker -> workers.row(worker.name(), worker.node(), worker.inFlight()));
            lines.add("");
            lines.addAll(workers.lines());
        }
        if (!status.failing().isEmpty()) {
            lines.add("");
            lines.addAll(failing(status).lines());
        }
        return lines;
    }

    private static Output.Table failing(GroupStatus status) {
        Output.Table table = new Output.Table("FAILING CHANNEL", "SERIAL", "ATTEMPTS", "NEXT ATTEMPT", "REASON");
        for (GroupStatus.Failing message : status.failing()) {
            table.row(
                    message.channel(),
                    message.serial(),
                    message.attempts(),
                    message.nextAttempt().map(Instant::toString).orElse("none"),
                    message.problem()
                            .map(problem -> "its dead letter is not stored: " + problem)
                            .orElse(message.reason()));
        }
        return table;
    }

    private static Output.Table shards(GroupStatus status) {
        Output.Table table =
                new Output.Table("SHARD", "LEADER", "LAG", "SECONDS", "IN FLIGHT", "RETRYING", "DEAD", "PROBLEM");
        for (GroupStatus.Shard shard : status.shards()) {
            Lag lag = shard.lag();
            if (shard.problem().isPresent()) {
                table.row(
                        shard.shard(),
                        "-",
                        "-",
                        "-",
                        "-",
                        "-",
                        "-",
                        shard.problem().get());
            } else {
                table.row(
                        shard.shard(),
                        shard.leader(),
                        messages(lag),
                        seconds(lag),
                        lag.inFlight(),
                        lag.retrying(),
                        lag.deadLetters(),
                        "");
            }
        }
        return table;
    }

    private static String mode(GroupSpec spec) {
        return spec.ordered() ? "ordered" : "unordered";
    }

    private static String state(GroupStatus status) {
        String state = status.group().paused() ? "paused" : "active";
        return status.shardsUnavailable() == 0
                ? state
                : state + " (unavailable shards: " + status.shardsUnavailable() + ")";
    }

    private static String messages(Lag lag) {
        return (lag.estimated() ? "~" : "") + lag.messages();
    }

    private static String seconds(Lag lag) {
        return String.format(Locale.ROOT, "%.1f", lag.age().toMillis() / 1e3);
    }
}

package dev.skein.cli.groups;

import dev.skein.cli.messages.Times;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.options.Confirmation;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.groups.Group;
import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupStart;
import dev.skein.client.groups.GroupStatus;
import dev.skein.client.groups.GroupUpdate;
import dev.skein.client.groups.Groups;
import dev.skein.client.groups.Webhook;
import dev.skein.core.Checks;
import java.time.Clock;
import java.time.ZoneId;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates, shows and changes consumer groups. */
@Command(
        name = "groups",
        description = "Creates, shows and changes consumer groups and webhooks.",
        synopsisSubcommandLabel = "COMMAND")
public final class GroupsCommand extends CommandGroup {
    private static final String FROM = "earliest, latest, or a time such as '10m ago'.";

    @Command(name = "create", description = "Creates a consumer group. With --webhook, the cluster consumes it.")
    void create(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "The group.") String name,
            @Mixin GroupOptions options,
            @Option(
                            names = "--from",
                            paramLabel = "START",
                            defaultValue = "latest",
                            description = FROM + " Default: latest.")
                    String from,
            @Option(names = "--paused", description = "Deliver nothing until the group is resumed.") boolean paused) {
        GroupSpec wanted = options.spec(name);
        GroupStart start = start(from);
        Group group =
                call(cluster, groups -> paused ? groups.createPaused(wanted, start) : groups.create(wanted, start));
        boolean generated = wanted.webhook().flatMap(Webhook::secret).isEmpty();
        Output output = cluster.output();
        output.print(
                GroupFormat.json(group, generated),
                "created group " + name + " on " + group.spec().channels() + " from " + group.start());
        if (generated && !output.json()) {
            group.spec()
                    .webhook()
                    .flatMap(Webhook::secret)
                    .ifPresent(secret -> output.line("signing secret, shown only once: " + secret));
        }
    }

    @Command(name = "list", description = "Prints the groups with their lag.")
    void list(@Mixin ClusterOptions cluster) {
        List<GroupStatus> all = call(cluster, Groups::listWithLag);
        cluster.output()
                .print(Json.of("groups", all.stream().map(GroupFormat::summary).toList()), GroupFormat.table(all));
    }

    @Command(name = "describe", description = "Prints a group's settings, lag, workers and failing messages.")
    void describe(
            @Mixin ClusterOptions cluster, @Parameters(paramLabel = "NAME", description = "The group.") String name) {
        GroupStatus status = call(cluster, groups -> groups.describe(name));
        Output output = cluster.output();
        if (output.json()) {
            output.print(GroupFormat.details(status), "");
        } else {
            GroupFormat.lines(status).forEach(output::line);
        }
    }

    @Command(name = "reset", description = "Discards a group's progress and starts it again. Workers stay connected.")
    void reset(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "The group.") String name,
            @Option(
                            names = {"--from", "--to"},
                            paramLabel = "START",
                            required = true,
                            description = FROM)
                    String from,
            @Mixin Confirmation confirmation) {
        GroupStart start = start(from);
        Group group = call(cluster, groups -> {
            confirmation.require(preview(groups, name), "Reset group " + name + " to " + start + "?");
            return groups.reset(name, start);
        });
        cluster.output().print(GroupFormat.json(group, false), "reset group " + name + " to " + group.start());
    }

    @Command(name = "pause", description = "Stops deliveries. Messages in flight can still be acknowledged.")
    void pause(
            @Mixin ClusterOptions cluster, @Parameters(paramLabel = "NAME", description = "The group.") String name) {
        Group group = call(cluster, groups -> groups.pause(name));
        cluster.output().print(GroupFormat.json(group, false), "paused group " + name);
    }

    @Command(name = "resume", description = "Ends a pause.")
    void resume(
            @Mixin ClusterOptions cluster, @Parameters(paramLabel = "NAME", description = "The group.") String name) {
        Group group = call(cluster, groups -> groups.resume(name));
        cluster.output().print(GroupFormat.json(group, false), "resumed group " + name);
    }

    @Command(name = "update", description = "Changes a group's settings. The others and the progress are kept.")
    void update(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "The group.") String name,
            @Mixin DeliveryOptions delivery,
            @Option(names = "--no-dead-letter", description = "Remove the dead-letter channel, and retry for ever.")
                    boolean noDeadLetter,
            @Mixin WebhookOptions webhook) {
        GroupUpdate given = delivery.given();
        given.deadLetterChannel()
                .ifPresent(channel -> Checks.check(
                        !channel.isEmpty() && !noDeadLetter,
                        "--dead-letter",
                        '"' + channel + '"',
                        "either a channel or --no-dead-letter"));
        GroupUpdate settings = noDeadLetter ? given.withoutDeadLetters() : given;
        GroupUpdate update = webhook.isGiven() ? settings.withWebhook(webhook.webhook()) : settings;
        Checks.check(!update.equals(GroupUpdate.none()), "options", "none given", "a setting to change");
        Group group = call(cluster, groups -> groups.update(name, update));
        cluster.output().print(GroupFormat.json(group, false), "updated group " + name);
    }

    @Command(name = "retry", description = "Delivers failing messages now. This uses no attempt.")
    void retry(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "The group.") String name,
            @Option(names = "--channel", paramLabel = "CHANNEL", description = "Only this channel's.") @Nullable
                    String channel,
            @Option(names = "--serial", paramLabel = "N", description = "Only this message of the channel.")
                    long serial) {
        long messages = call(cluster, groups -> groups.retry(name, channel == null ? "" : channel, serial));
        cluster.output()
                .print(
                        Json.of("name", name, "retried", messages),
                        "retrying " + messages + (messages == 1 ? " message" : " messages") + " of group " + name);
    }

    @Command(name = "skip", description = "Gives up on a failing message. It goes to the dead-letter channel, if any.")
    void skip(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "The group.") String name,
            @Option(names = "--channel", paramLabel = "CHANNEL", required = true, description = "Its channel.")
                    String channel,
            @Option(names = "--serial", paramLabel = "N", required = true, description = "Its serial.") long serial) {
        call(cluster, groups -> groups.skip(name, channel, serial));
        cluster.output()
                .print(
                        Json.of("name", name, "channel", channel, "serial", serial, "skipped", true),
                        "skipped serial " + serial + " of " + channel + " in group " + name);
    }

    @Command(name = "delete", description = "Deletes a group and its progress, but no messages. Its workers end.")
    void delete(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "NAME", description = "The group.") String name,
            @Mixin Confirmation confirmation) {
        call(cluster, groups -> {
            confirmation.require(preview(groups, name), "Delete group " + name + "?");
            return groups.delete(name);
        });
        cluster.output().print(Json.of("name", name, "deleted", true), "deleted group " + name);
    }

    private static List<String> preview(Groups groups, String name) {
        return List.of(GroupFormat.headline(BlockingClient.await(groups.describe(name))));
    }

    private static GroupStart start(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "earliest" -> GroupStart.earliest();
            case "latest", "now" -> GroupStart.latest();
            default -> time(text);
        };
    }

    private static GroupStart time(String text) {
        try {
            return GroupStart.at(Times.parse("--from", text, Clock.system(ZoneId.systemDefault())));
        } catch (IllegalArgumentException invalid) {
            String message = String.valueOf(invalid.getMessage());
            throw new IllegalArgumentException(
                    message.replace("(expected: ", "(expected: earliest, latest or "), invalid);
        }
    }

    private static <T> T call(ClusterOptions cluster, Function<Groups, CompletableFuture<T>> request) {
        try (SkeinClient client = cluster.connect()) {
            return BlockingClient.await(request.apply(client.groups()));
        }
    }
}

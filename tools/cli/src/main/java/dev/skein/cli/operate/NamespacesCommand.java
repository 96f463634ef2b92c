package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.NamespaceUsage;
import dev.skein.client.admin.Retention;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists, creates, updates and deletes namespaces. */
@Command(
        name = "namespaces",
        description = "Lists, creates, updates and deletes namespaces.",
        subcommands = DeleteNamespaceCommand.class,
        synopsisSubcommandLabel = "COMMAND")
public final class NamespacesCommand extends CommandGroup {

    @Command(name = "list", description = "Prints all namespaces.")
    void list(@Mixin ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            print(cluster.output(), BlockingClient.await(client.admin().namespaces()));
        }
    }

    @Command(name = "usage", description = "Prints what each namespace stores and uses, and its quota.")
    void usage(@Mixin ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            List<NamespaceUsage> all = BlockingClient.await(client.admin().usage());
            var table = new Output.Table("NAMESPACE", "STORED BYTES", "QUOTA", "MESSAGES", "CONNECTIONS");
            for (NamespaceUsage each : all) {
                long quota = each.quota().storedBytes().orElse(0);
                String partial = each.shardsNotCounted() == 0 ? "" : "at least ";
                table.row(
                        each.namespace(),
                        partial + each.storedBytes(),
                        quota == 0 ? "none" : Sizes.format(quota),
                        partial + each.messages(),
                        each.connections());
            }
            cluster.output()
                    .print(
                            Json.of(
                                    "namespaces",
                                    all.stream()
                                            .map(NamespacesCommand::usageJson)
                                            .toList()),
                            table);
        }
    }

    private static Map<String, Object> usageJson(NamespaceUsage usage) {
        return Json.of(
                "namespace",
                usage.namespace(),
                "epoch",
                Long.toUnsignedString(usage.epoch()),
                "storedBytes",
                usage.storedBytes(),
                "messages",
                usage.messages(),
                "connections",
                usage.connections(),
                "shardsNotCounted",
                usage.shardsNotCounted(),
                "quota",
                QuotaOptions.json(usage.quota()));
    }

    @Command(name = "create", description = "Creates a namespace.")
    void create(
            @Mixin ClusterOptions cluster,
            @Mixin NamespaceOptions policy,
            @Mixin EdgePolicy edge,
            @Parameters(paramLabel = "NAME", description = "The namespace.") String name,
            @Option(
                            names = "--shards",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "1 to 1024; cannot be changed. Default: 24.")
                    int shards,
            @Option(
                            names = "--voters",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "3 or 5; default: as the nodes allow.")
                    int voters) {
        NamespaceSpec spec = policy.spec(name)
                .shards(shards)
                .voters(voters)
                .edge(edge.options())
                .build();
        try (SkeinClient client = cluster.connect()) {
            print(cluster.output(), List.of(BlockingClient.await(client.admin().createNamespace(spec))));
        }
    }

    @Command(
            name = "update",
            aliases = "alter",
            description = "Changes the given options, and keeps all others. Its other name is alter.")
    void update(
            @Mixin ClusterOptions cluster,
            @Mixin NamespaceOptions policy,
            @Mixin EdgePolicy edge,
            @Parameters(paramLabel = "NAME", description = "The namespace.") String name) {
        NamespaceChange change = policy.change(name, edge.options());
        try (SkeinClient client = cluster.connect()) {
            List<Namespace> before =
                    policy.hasPreset() ? BlockingClient.await(client.admin().namespaces()) : List.of();
            Namespace after = BlockingClient.await(client.admin().alterNamespace(change));
            print(cluster.output(), List.of(after));
            noteAdoption(cluster.output(), before, after);
        }
    }

    /** Lists what a preset has changed. */
    private static void noteAdoption(Output output, List<Namespace> before, Namespace after) {
        before.stream()
                .filter(each -> each.spec().name().equals(after.spec().name()))
                .flatMap(each ->
                        differences("", NamespaceOptions.json(each.spec()), NamespaceOptions.json(after.spec())))
                .forEach(output::note);
    }

    private static Stream<String> differences(String path, Map<?, ?> before, Map<?, ?> after) {
        return after.entrySet().stream().flatMap(option -> {
            Object was = before.get(option.getKey());
            if (was instanceof Map<?, ?> earlier && option.getValue() instanceof Map<?, ?> later) {
                return differences(path + option.getKey() + ".", earlier, later);
            }
            return Objects.equals(was, option.getValue())
                    ? Stream.empty()
                    : Stream.of("changed " + path + option.getKey() + " from " + Objects.toString(was, "unset") + " to "
                            + option.getValue());
        });
    }

    private static void print(Output output, List<Namespace> namespaces) {
        output.print(
                Json.of(
                        "namespaces",
                        namespaces.stream().map(NamespacesCommand::json).toList()),
                table(namespaces));
    }

    private static Output.Table table(List<Namespace> namespaces) {
        var table = new Output.Table(
                "NAMESPACE", "SHARDS", "GOAL", "HOME", "VOTERS", "FSYNC", "VERSION", "REGIONS", "RETENTION");
        for (Namespace namespace : namespaces) {
            NamespaceSpec spec = namespace.spec();
            table.row(
                    spec.name() + (namespace.restoring() ? " (restoring)" : ""),
                    spec.shards(),
                    spec.survivalGoal(),
                    spec.autoHome() ? "auto" : spec.homeRegion(),
                    namespace.placements().isEmpty()
                            ? spec.voters()
                            : namespace.placements().get(0).voters().size(),
                    spec.fsync(),
                    namespace.version(),
                    spec.regions().isEmpty() ? "all" : String.join(",", spec.regions()),
                    text(spec.retention()));
        }
        return table;
    }

    private static String text(Retention retention) {
        StringJoiner limits = new StringJoiner(", ").setEmptyValue("unlimited");
        if (!retention.age().isZero()) {
            limits.add(Durations.format(retention.age()));
        }
        if (retention.bytesPerChannel() != 0) {
            limits.add(Sizes.format(retention.bytesPerChannel()) + " per channel");
        }
        if (retention.messagesPerChannel() != 0) {
            limits.add(retention.messagesPerChannel() + " messages per channel");
        }
        if (retention.latestPerKey()) {
            limits.add("latest per key");
        }
        Duration forget = retention.forgetChannelsAfter();
        return limits + (forget.isZero() ? "" : "; empty channels " + Durations.format(forget));
    }

    private static Map<String, Object> json(Namespace namespace) {
        NamespaceSpec spec = namespace.spec();
        Map<String, Object> json = new LinkedHashMap<>(NamespaceOptions.json(spec));
        json.putAll(Json.of(
                "version",
                namespace.version(),
                "epoch",
                namespace.epoch(),
                "restoring",
                namespace.restoring(),
                "placements",
                namespace.placements().stream()
                        .map(at -> Json.of(
                                "shard",
                                at.shard(),
                                "voters",
                                at.voters(),
                                "learners",
                                at.learners(),
                                "homeRegion",
                                at.homeRegion().isEmpty() ? spec.homeRegion() : at.homeRegion()))
                        .toList()));
        return json;
    }
}

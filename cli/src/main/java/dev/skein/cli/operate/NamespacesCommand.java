package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.FsyncMode;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.PayloadFormat;
import dev.skein.client.admin.Presence;
import dev.skein.client.admin.Retention;
import dev.skein.client.admin.SurvivalGoal;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Lists, creates, alters and deletes namespaces. */
@Command(
        name = "namespaces",
        description = "Lists, creates, alters and deletes namespaces.",
        subcommands = DeleteNamespaceCommand.class,
        synopsisSubcommandLabel = "COMMAND")
public final class NamespacesCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    private boolean help;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "COMMAND: none given (expected: list, create, alter or delete)");
    }

    @Command(name = "list", description = "Prints all namespaces.")
    void list(@Mixin ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            print(cluster.output(), BlockingClient.await(client.admin().namespaces()));
        }
    }

    @Command(name = "create", description = "Creates a namespace.")
    void create(
            @Mixin ClusterOptions cluster,
            @Mixin Policy policy,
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
        NamespaceSpec spec = new NamespaceSpec(
                name,
                shards,
                policy.placement.goal().orElse(SurvivalGoal.DEFAULT),
                policy.placement.home().orElse(""),
                voters,
                policy.fsync().orElse(FsyncMode.DEFAULT),
                policy.retention().orElse(Retention.unlimited()),
                policy.dedup().orElse(Duration.ZERO),
                policy.messageBytes().orElse(0),
                policy.presence().orElse(Presence.off()),
                edge.options(),
                policy.payload,
                policy.placement.regions().orElse(List.of()),
                false);
        try (SkeinClient client = cluster.connect()) {
            print(cluster.output(), List.of(BlockingClient.await(client.admin().createNamespace(spec))));
        }
    }

    @Command(
            name = "alter",
            description = "Changes the given options. One retention or presence option resets the others of its group.")
    void alter(
            @Mixin ClusterOptions cluster,
            @Mixin Policy policy,
            @Mixin EdgePolicy edge,
            @Parameters(paramLabel = "NAME", description = "The namespace.") String name) {
        NamespaceChange change = new NamespaceChange(
                name,
                policy.placement.goal(),
                policy.placement.home(),
                policy.fsync(),
                policy.retention(),
                policy.dedup(),
                policy.messageBytes(),
                policy.presence(),
                edge.options(),
                policy.payload,
                policy.placement.regions());
        try (SkeinClient client = cluster.connect()) {
            print(cluster.output(), List.of(BlockingClient.await(client.admin().alterNamespace(change))));
        }
    }

    private static void print(Output output, List<Namespace> namespaces) {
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
        output.print(
                Json.of(
                        "namespaces",
                        namespaces.stream().map(NamespacesCommand::json).toList()),
                table);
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
        return Json.of(
                "name",
                spec.name(),
                "shards",
                spec.shards(),
                "survivalGoal",
                spec.survivalGoal().name(),
                "homeRegion",
                spec.homeRegion(),
                "autoHome",
                spec.autoHome(),
                "regions",
                spec.regions(),
                "voters",
                spec.voters(),
                "fsync",
                spec.fsync().name(),
                "retentionAgeMs",
                spec.retention().age().toMillis(),
                "retentionBytesPerChannel",
                spec.retention().bytesPerChannel(),
                "retentionMessagesPerChannel",
                spec.retention().messagesPerChannel(),
                "retentionForgetChannelsAfterMs",
                spec.retention().forgetChannelsAfter().toMillis(),
                "retentionLatestPerKey",
                spec.retention().latestPerKey(),
                "dedupWindowMs",
                spec.dedupWindow().toMillis(),
                "messageBytesMax",
                spec.messageBytesMax(),
                "presence",
                spec.presence().enabled(),
                "presenceLeaseMs",
                spec.presence().lease().toMillis(),
                "membersMax",
                spec.presence().membersMax(),
                "joinLeave",
                spec.presence().joinLeave(),
                "forceJoinLeave",
                spec.presence().forceJoinLeave(),
                "edge",
                EdgePolicy.json(spec.edge()),
                "payload",
                (spec.payload() == PayloadFormat.DEFAULT ? PayloadFormat.ANY : spec.payload()).name(),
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
                        .toList());
    }

    /** Options that both create and alter take. */
    static final class Policy {

        @Mixin
        private PlacementOptions placement = new PlacementOptions();

        @Option(names = "--fsync", paramLabel = "MODE", description = "ALWAYS or INTERVAL.")
        private @Nullable FsyncMode fsync;

        @Option(
                names = "--payload",
                paramLabel = "FORMAT",
                defaultValue = "DEFAULT",
                description = "What every publisher must send: ANY, JSON or JSON_OBJECT. Use JSON for browsers.")
        private PayloadFormat payload = PayloadFormat.DEFAULT;

        @Option(
                names = "--retention-age",
                paramLabel = "DURATION",
                description = "How long messages are kept, such as 30d; 0: unlimited.")
        private @Nullable String age;

        @Option(
                names = "--retention-bytes",
                paramLabel = "SIZE",
                description = "Size limit per channel, such as 1GiB; 0: unlimited.")
        private @Nullable String bytes;

        @Option(names = "--retention-messages", paramLabel = "N", description = "Messages per channel; 0: unlimited.")
        private @Nullable Long messages;

        @Option(
                names = "--forget-channels-after",
                paramLabel = "DURATION",
                description = "Idle time after which an empty channel is deleted; 0: never. Part of retention.")
        private @Nullable String forget;

        @Option(
                names = "--latest-per-key",
                description = "Keep only the latest message of each key and channel. Part of retention.")
        private @Nullable Boolean latestPerKey;

        @Option(names = "--dedup-window", paramLabel = "DURATION", description = "How long message ids are remembered.")
        private @Nullable String dedup;

        @Option(
                names = {"--message-size-max", "--message-bytes-max"},
                paramLabel = "SIZE",
                description = "Largest message, up to 512KiB. Default: 256KiB.")
        private @Nullable String messageBytes;

        @Option(
                names = "--presence",
                arity = "1",
                paramLabel = "true|false",
                description = "Whether channels track their members.")
        private @Nullable Boolean presence;

        @Option(
                names = "--presence-lease",
                paramLabel = "DURATION",
                description = "How long members of a failed node stay listed.")
        private @Nullable String lease;

        @Option(names = "--members-max", paramLabel = "N", description = "Members of a channel; default 50000.")
        private @Nullable Integer membersMax;

        @Option(
                names = "--join-leave",
                paramLabel = "WHO",
                description = "Subscribers that get join and leave events: NONE, ASKED or ALL.")
        private @Nullable Told told;

        /** Who is told who comes and goes. */
        enum Told {
            NONE,
            ASKED,
            ALL
        }

        /** Presence is replaced as a whole: what isn't given is as by default. */
        Optional<Presence> presence() {
            if (presence == null && lease == null && membersMax == null && told == null) {
                return Optional.empty();
            }
            return Optional.of(new Presence(
                    presence == null || presence,
                    lease == null ? Duration.ZERO : Durations.parse("--presence-lease", lease),
                    membersMax == null ? 0 : membersMax,
                    told == Told.ASKED || told == Told.ALL,
                    told == Told.ALL));
        }

        Optional<FsyncMode> fsync() {
            return Optional.ofNullable(fsync);
        }

        /** Retention is replaced as a whole: what isn't given becomes unlimited. */
        Optional<Retention> retention() {
            Checks.check(
                    messages == null || messages >= 0, "--retention-messages", String.valueOf(messages), "0 or more");
            if (age == null && bytes == null && messages == null && forget == null && latestPerKey == null) {
                return Optional.empty();
            }
            return Optional.of(new Retention(
                    age == null ? Duration.ZERO : Durations.parseLimit("--retention-age", age),
                    bytes == null ? 0 : Sizes.parseLimit("--retention-bytes", bytes),
                    messages == null ? 0 : messages,
                    forget == null ? Duration.ZERO : Durations.parseLimit("--forget-channels-after", forget),
                    Boolean.TRUE.equals(latestPerKey)));
        }

        Optional<Duration> dedup() {
            return Optional.ofNullable(dedup).map(text -> Durations.parse("--dedup-window", text));
        }

        OptionalLong messageBytes() {
            return messageBytes == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(Sizes.parse("--message-bytes-max", messageBytes));
        }
    }
}

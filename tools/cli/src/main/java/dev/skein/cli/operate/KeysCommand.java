package dev.skein.cli.operate;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.options.CommandGroup;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.AccessKey;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.CreatedKey;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import dev.skein.core.text.Sizes;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes, lists and revokes API keys, and revokes tokens. */
@Command(
        name = "keys",
        description = "Creates, lists and revokes API keys, and revokes tokens.",
        synopsisSubcommandLabel = "COMMAND")
public final class KeysCommand extends CommandGroup {

    private static final String ALLOW = "permissions=channels, such as publish,subscribe=chat:room*";

    /** Smaller values are durations, and larger ones are milliseconds. */
    private static final long EXP_MIN = 1_000_000_000L;

    private static final long EXP_MAX = 1_000 * EXP_MIN;

    @Command(name = "create", description = "Creates a key and prints it. The secret is shown only once.")
    void create(
            @Mixin ClusterOptions cluster,
            @Option(
                            names = "--allow",
                            paramLabel = "PERMISSIONS=CHANNELS",
                            required = true,
                            description =
                                    "publish, subscribe, history, presence, delete or import on namespace:name, namespace:prefix* or *; admin or audit on namespace:* or *; delete_namespace, backup, restore or recover on *. May be given several times.")
                    List<String> allow,
            @Option(
                            names = "--label",
                            paramLabel = "TEXT",
                            defaultValue = "",
                            description = "A description of the key.")
                    String label,
            @Option(names = "--expires-in", paramLabel = "DURATION", description = "Lifetime. Default: unlimited.")
                    @Nullable
                    String expiresIn,
            @Option(
                            names = "--messages-per-second",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "Rate limit on each node; 0: unlimited.")
                    long messages,
            @Option(
                            names = "--bytes-per-second",
                            paramLabel = "SIZE",
                            defaultValue = "0",
                            description = "Rate limit on each node, such as 1MiB; 0: unlimited.")
                    String bytes,
            @Option(
                            names = "--streams",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "Concurrent sessions on each node; 0: unlimited.")
                    int streams) {
        KeySpec wanted = new KeySpec(
                label,
                allow.stream().map(KeysCommand::capability).toList(),
                new Quota(
                        notNegative("--messages-per-second", messages),
                        Sizes.parseLimit("--bytes-per-second", bytes.replaceFirst("/s$", "")),
                        (int) notNegative("--streams", streams)),
                Optional.ofNullable(expiresIn).map(text -> Instant.now().plus(Durations.parse("--expires-in", text))));
        try (SkeinClient client = cluster.connect()) {
            CreatedKey created = BlockingClient.await(client.admin().createKey(wanted));
            Map<String, Object> json = json(created.key());
            json.put("key", created.text());
            cluster.output().print(json, new Output.Table("KEY").row(created.text()));
        }
    }

    @Command(name = "list", description = "Prints all keys, without their secrets.")
    void list(@Mixin ClusterOptions cluster) {
        try (SkeinClient client = cluster.connect()) {
            List<AccessKey> keys = BlockingClient.await(client.admin().keys());
            var table = new Output.Table("ID", "LABEL", "ALLOWS", "EXPIRES", "MESSAGES/S", "BYTES/S", "STREAMS");
            for (AccessKey key : keys) {
                Quota quota = key.spec().quota();
                table.row(
                        key.id(),
                        key.spec().label(),
                        key.spec().capabilities().stream()
                                .map(KeysCommand::text)
                                .collect(Collectors.joining(" ")),
                        key.spec().expires().map(Instant::toString).orElse("never"),
                        quota.messagesPerSecond(),
                        quota.bytesPerSecond(),
                        quota.streams());
            }
            cluster.output()
                    .print(Json.of("keys", keys.stream().map(KeysCommand::json).toList()), table);
        }
    }

    @Command(name = "revoke", description = "Revokes a key and closes its sessions. Fails unless all nodes confirm it.")
    void revoke(
            @Mixin ClusterOptions cluster,
            @Parameters(paramLabel = "ID", description = "The part of the key before the dot.") String id) {
        try (SkeinClient client = cluster.connect()) {
            boolean existed = BlockingClient.await(client.admin().revokeKey(id));
            if (!existed) {
                throw new IllegalArgumentException("ID: " + id.replaceFirst("\\..+", ".***")
                        + " (expected: a key that exists, without its secret)");
            }
            cluster.output().print(Json.of("revoked", id), new Output.Table("REVOKED").row(id));
        }
    }

    @Command(
            name = "revoke-tokens",
            description = "Revokes signed tokens and closes their sessions. Fails unless all nodes confirm it.")
    void revokeTokens(
            @Mixin ClusterOptions cluster,
            @Option(
                            names = "--subject",
                            paramLabel = "SUB",
                            description = "All tokens of this sub that were issued before now.")
                    @Nullable
                    String subject,
            @Option(names = "--id", paramLabel = "JTI", description = "The token with this jti.") @Nullable String id,
            @Option(
                            names = "--exp",
                            paramLabel = "SECONDS",
                            description = "With --id: the token's exp claim. The revocation then expires with it.")
                    @Nullable
                    Long exp,
            @Option(
                            names = "--namespace",
                            paramLabel = "NAME",
                            description = "With --subject: only the tokens whose capabilities name this namespace.")
                    @Nullable
                    String namespace) {
        Checks.check(
                namespace == null || subject != null, "--namespace", String.valueOf(namespace), "only with --subject");
        if (subject == null == (id == null)) {
            throw new IllegalArgumentException("--subject, --id: none or both (expected: one of them)");
        }
        if (exp != null) {
            Checks.check(id != null, "--exp", exp, "only with --id");
            Checks.check(exp >= EXP_MIN && exp <= EXP_MAX, "--exp", exp, "the token's exp, in seconds since 1970");
        }
        try (SkeinClient client = cluster.connect()) {
            if (subject != null) {
                BlockingClient.await(
                        namespace == null
                                ? client.admin().revokeSubject(subject)
                                : client.admin().revokeSubject(namespace, subject));
            } else if (exp != null) {
                BlockingClient.await(client.admin().revokeToken(String.valueOf(id), Instant.ofEpochSecond(exp)));
            } else {
                BlockingClient.await(client.admin().revokeToken(String.valueOf(id)));
            }
            String what = subject == null ? "jti " + id : "sub " + subject;
            cluster.output().print(Json.of("revoked", what), new Output.Table("REVOKED").row(what));
        }
    }

    /** What the cluster must check isn't checked here. */
    static Capability capability(String allow) {
        int equals = allow.indexOf('=');
        try {
            List<Permission> permissions = Arrays.stream(
                            allow.substring(0, Math.max(0, equals)).split(","))
                    .map(word -> Permission.valueOf(word.strip().toUpperCase(Locale.ROOT)))
                    .toList();
            return new Capability(allow.substring(equals + 1), permissions);
        } catch (IllegalArgumentException unknown) {
            throw new IllegalArgumentException("--allow: " + allow + " (expected: " + ALLOW + ")", unknown);
        }
    }

    private static long notNegative(String option, long value) {
        if (value < 0) {
            throw new IllegalArgumentException(option + ": " + value + " (expected: 0 or more)");
        }
        return value;
    }

    private static String text(Capability capability) {
        return capability.permissions().stream().map(KeysCommand::word).collect(Collectors.joining(",")) + "="
                + capability.channels();
    }

    private static String word(Permission permission) {
        return permission.name().toLowerCase(Locale.ROOT);
    }

    private static Map<String, Object> json(AccessKey key) {
        return Json.of(
                "id", key.id(),
                "label", key.spec().label(),
                "capabilities",
                        key.spec().capabilities().stream()
                                .map(each -> Json.of(
                                        "channels",
                                        each.channels(),
                                        "permissions",
                                        each.permissions().stream()
                                                .map(KeysCommand::word)
                                                .toList()))
                                .toList(),
                "messagesPerSecond", key.spec().quota().messagesPerSecond(),
                "bytesPerSecond", key.spec().quota().bytesPerSecond(),
                "streams", key.spec().quota().streams(),
                "createdMs", key.created().toEpochMilli(),
                "expiresMs", key.spec().expires().map(Instant::toEpochMilli).orElse(0L));
    }
}

package dev.skein.server.config;

import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Who may use the client port and the gateway. Without it everybody may do everything; with it whatever no credential
 * allows is denied.
 *
 * @param rootKey file with one key that may do everything at this node, written {@code root.SECRET}
 * @param issuers whose signed tokens are accepted, in the order in which they are tried
 * @param apiKeys keys that the operator chose, beside those that the cluster generates
 * @param guests the capabilities of gateway clients without a token; empty: they are refused
 * @param connection what one connection may have
 */
public record AccessConfig(
        Optional<Path> rootKey,
        List<IssuerConfig> issuers,
        List<ApiKeyConfig> apiKeys,
        Optional<List<Capability>> guests,
        ConnectionQuota connection) {

    private static final long RATE_MAX = 1_000_000_000;

    /** A credential is compared with every entry of a list. */
    private static final int ENTRIES_MAX = 32;

    /**
     * What one connection may have. 0: without limit.
     *
     * @param messagesPerSecond messages published, and reads
     * @param bytesPerSecond bytes published
     * @param streams sessions at once
     */
    public record ConnectionQuota(long messagesPerSecond, long bytesPerSecond, int streams) {

        public static final ConnectionQuota NONE = new ConnectionQuota(0, 0, 0);
    }

    static Optional<AccessConfig> read(Section node) {
        return node.optionalSection("access").map(AccessConfig::readPresent);
    }

    /** Reads {@code KEY} or {@code KEYFile}. */
    static Optional<Secret> secret(Section section, String key) {
        return section.optionalSecret(
                        key,
                        text -> !text.isBlank() && text.length() <= Secret.LENGTH_MAX,
                        "1 to " + Secret.LENGTH_MAX + " characters")
                .<Secret>map(Secret.Inline::new)
                .or(() -> section.optionalPath(key + "File", "a file with one line")
                        .map(Secret.InFile::new));
    }

    private static AccessConfig readPresent(Section section) {
        AccessConfig access = new AccessConfig(
                section.optionalPath("rootKey", "a file"),
                issuers(section),
                apiKeys(section),
                section.optionalSection("guests").map(AccessConfig::guests),
                new ConnectionQuota(
                        section.number("connectionMessagesPerSecond", 0, 0, RATE_MAX),
                        section.size("connectionBytesPerSecond", 0, 0, 1L << 40),
                        (int) section.number("connectionStreams", 0, 0, Limits.SESSIONS_MAX)));
        section.refuseUnknownKeys();
        return access;
    }

    private static List<IssuerConfig> issuers(Section access) {
        List<IssuerConfig> issuers = new ArrayList<>();
        access.optionalSection("tokens").ifPresent(one -> issuers.add(IssuerConfig.read(access.name("tokens"), one)));
        List<Section> entries = entries(access, "issuers");
        for (int i = 0; i < entries.size(); i++) {
            issuers.add(IssuerConfig.read(access.name("issuers") + "[" + i + "]", entries.get(i)));
        }
        return List.copyOf(issuers);
    }

    private static List<ApiKeyConfig> apiKeys(Section access) {
        List<ApiKeyConfig> keys = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Section entry : entries(access, "apiKeys")) {
            ApiKeyConfig key = ApiKeyConfig.read(access.name("apiKeys") + "[" + keys.size() + "]", keys.size(), entry);
            if (!names.add(key.name())) {
                access.problems().add(entry.name("name"), key.name(), "a name that no other key has");
            }
            keys.add(key);
        }
        return List.copyOf(keys);
    }

    private static List<Section> entries(Section access, String key) {
        if (access.isText(key)) {
            // The text may be the secret itself.
            access.problems().add(access.name(key), "a text", "a list of mappings");
            return List.of();
        }
        List<Section> entries = access.sections(key);
        if (entries.size() > ENTRIES_MAX) {
            access.problems().add(access.name(key), entries.size() + " entries", "at most " + ENTRIES_MAX);
            return List.of();
        }
        return entries;
    }

    private static List<Capability> guests(Section section) {
        List<Capability> allow = CapabilityRules.read(section);
        if (allow.stream().anyMatch(each -> each.getPermissionsList().contains(Permission.PERMISSION_ADMIN))) {
            section.problems().add(section.name("allow"), "admin", "publish, subscribe, history or presence");
        }
        section.refuseUnknownKeys();
        return allow;
    }
}

package dev.skein.server.config;

import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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

    /** Settings that are valid, but may give users more than was intended. */
    public List<String> warnings() {
        return issuers.stream()
                .filter(issuer -> issuer.holders() == IssuerConfig.Holders.UNSPECIFIED
                        && issuer.clientPort()
                        && issuer.accepts() != IssuerConfig.Accepts.SUBSCRIPTION)
                .map(issuer -> issuer.name() + ".holders is not set: at the gRPC port, tokens with caps can consume"
                        + " groups, and skip private channels, namespace options and hooks; set it to users or"
                        + " services, or set clientPort: false")
                .toList();
    }

    static boolean isSecret(String text) {
        return !text.isBlank() && text.length() <= Secret.LENGTH_MAX;
    }

    /** Reads a secret or its file. In place of the secret, a variable named after its owner is printed. */
    static Optional<Secret> secret(Section section, Option<String> inline, Option<Path> file, String owner) {
        Optional<Secret> secret = section.secret(inline, AccessConfig::isSecret).map(Secret.Inline::new);
        if (secret.isPresent()) {
            String variable = ("SKEIN_" + owner + "_" + inline.key).replaceAll("[\\W_]+", "_");
            section.print(inline, "\"${" + variable.toUpperCase(Locale.ROOT) + "}\"");
        }
        return secret.or(() -> section.find(file).map(Secret.InFile::new));
    }

    static AccessConfig read(Section section) {
        return new AccessConfig(
                section.find(Options.ROOT_KEY),
                issuers(section),
                apiKeys(section),
                section.optionalSection(Options.GUESTS).map(guests -> clientCapabilities(guests, Options.GUEST_ALLOW)),
                new ConnectionQuota(
                        section.get(Options.MESSAGE_RATE),
                        section.get(Options.BYTE_RATE),
                        section.integer(Options.STREAMS)));
    }

    private static List<IssuerConfig> issuers(Section access) {
        List<IssuerConfig> issuers = new ArrayList<>();
        access.optionalSection(Options.TOKENS).ifPresent(one -> issuers.add(IssuerConfig.read(one)));
        entries(access, Options.ISSUERS).forEach(entry -> issuers.add(IssuerConfig.read(entry)));
        return List.copyOf(issuers);
    }

    private static List<ApiKeyConfig> apiKeys(Section access) {
        List<ApiKeyConfig> keys = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Section entry : entries(access, Options.API_KEYS)) {
            ApiKeyConfig key = ApiKeyConfig.read(keys.size(), entry);
            if (!names.add(key.name())) {
                entry.refuse(Options.API_KEY_NAME, key.name(), "a name that no other key has");
            }
            keys.add(key);
        }
        return List.copyOf(keys);
    }

    static List<Section> entries(Section access, Option<?> option) {
        if (access.isText(option)) {
            // The text may be the secret itself.
            access.refuse(option, "a text", "a list of mappings");
            return List.of();
        }
        List<Section> entries = access.sections(option);
        if (entries.size() > ENTRIES_MAX) {
            access.refuse(option, entries.size() + " entries", "at most " + ENTRIES_MAX);
            return List.of();
        }
        return entries;
    }

    /** Reads rules that may only have the permissions of a gateway client. */
    static List<Capability> clientCapabilities(Section section, Option<String> option) {
        List<Capability> allow = CapabilityRules.read(section, option, List.of());
        allow.stream()
                .flatMap(each -> each.getPermissionsList().stream())
                .filter(permission ->
                        permission == Permission.PERMISSION_DELETE || CapabilityRules.isClusterWide(permission))
                .findFirst()
                .ifPresent(permission -> section.refuse(
                        option, CapabilityRules.word(permission), "publish, subscribe, history or presence"));
        return allow;
    }
}

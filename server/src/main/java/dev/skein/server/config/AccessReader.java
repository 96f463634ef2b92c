package dev.skein.server.config;

import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Capability;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.server.config.AccessConfig.ConnectionQuota;
import dev.skein.server.config.ClaimRules.Profile;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Reads {@code node.access}. */
final class AccessReader {
    /** A credential is compared with every entry of a list. */
    private static final int ENTRIES_MAX = 32;

    private AccessReader() {}

    /** Empty if the {@code node} part has no {@code access}, or {@code access: none}. */
    static Optional<AccessConfig> read(Section node) {
        if (!node.isText(Options.ACCESS)) {
            return node.optionalSection(Options.ACCESS).map(AccessReader::mapping);
        }
        // Any other text may be a secret, so it is not shown.
        node.secret(Options.ACCESS.restricted("none"::equals, "a mapping, or none"), "none"::equals);
        node.print(Options.ACCESS, "none");
        return Optional.empty();
    }

    private static AccessConfig mapping(Section section) {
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
        List<Capability> allow = capabilities(section, option, List.of());
        allow.stream()
                .flatMap(each -> each.getPermissionsList().stream())
                .filter(permission ->
                        permission == Permission.PERMISSION_DELETE || CapabilityRules.isClusterWide(permission))
                .findFirst()
                .ifPresent(permission -> section.refuse(
                        option, CapabilityRules.word(permission), "publish, subscribe, history or presence"));
        return allow;
    }

    private static List<IssuerConfig> issuers(Section access) {
        List<IssuerConfig> issuers = new ArrayList<>();
        access.optionalSection(Options.TOKENS).ifPresent(one -> issuers.add(issuer(one)));
        entries(access, Options.ISSUERS).forEach(entry -> issuers.add(issuer(entry)));
        return List.copyOf(issuers);
    }

    private static List<ApiKeyConfig> apiKeys(Section access) {
        List<ApiKeyConfig> keys = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (Section entry : entries(access, Options.API_KEYS)) {
            ApiKeyConfig key = apiKey(keys.size(), entry);
            if (!names.add(key.name())) {
                entry.refuse(Options.API_KEY_NAME, key.name(), "a name that no other key has");
            }
            keys.add(key);
        }
        return List.copyOf(keys);
    }

    private static IssuerConfig issuer(Section section) {
        KeySource keys = keys(section);
        ClaimRules claims = claims(section);
        return new IssuerConfig(
                section.name(),
                keys,
                claims,
                capabilities(section, Options.TOKEN_ALLOW, List.of()),
                section.get(Options.ACCEPTS),
                // Tokens that were issued for Centrifugo are meant for the gateway.
                section.get(Options.TOKEN_CLIENT_PORT, !claims.isCentrifugo()),
                section.get(Options.HOLDERS));
    }

    private static KeySource keys(Section section) {
        List<Option<?>> all =
                List.of(Options.JWKS, Options.JWKS_URL, Options.PUBLIC_KEY, Options.SECRET, Options.SECRET_FILE);
        List<String> given =
                all.stream().filter(section::has).map(each -> each.key).toList();
        String sources = "exactly one of " + all.stream().map(each -> each.key).collect(Collectors.joining(", "));
        if (given.isEmpty()) {
            section.refuse(Options.JWKS, "missing", sources);
        } else if (given.size() > 1) {
            section.problems()
                    .add(section.name(), String.join(" and ", given), sources + "; list several under issuers");
        }
        for (Option<?> option : List.of(Options.JWKS_TRUST, Options.JWKS_REFRESH)) {
            if (section.has(option) && !section.has(Options.JWKS_URL)) {
                section.refuse(option, "present", "only beside jwksUrl");
            }
        }
        String owner = section.name().replace("node.access.", "");
        return jwksUrl(section)
                .or(() -> section.find(Options.PUBLIC_KEY).map(KeySource.PublicKeyFile::new))
                .or(() -> secret(section, Options.SECRET, Options.SECRET_FILE, owner)
                        .map(KeySource.SharedSecret::new))
                .orElseGet(() -> new KeySource.JwksFile(section.get(Options.JWKS)));
    }

    /** The URL is never shown in a message, because a wrong one may hold a password. */
    private static Optional<KeySource> jwksUrl(Section section) {
        return section.secret(Options.JWKS_URL, IssuerConfig::isHttps).map(url -> {
            section.print(Options.JWKS_URL, YamlText.quote(url.strip()));
            return new KeySource.JwksUrl(
                    URI.create(url.strip()), section.find(Options.JWKS_TRUST), section.get(Options.JWKS_REFRESH));
        });
    }

    private static ClaimRules claims(Section section) {
        Profile profile = section.get(Options.PROFILE);
        Set<String> required = required(section, profile);
        section.print(Options.REQUIRED_CLAIMS, new TreeSet<>(required).toString());
        if (required.contains("aud") && !section.has(Options.AUDIENCE)) {
            String remedy = "; for tokens without aud, set requiredClaims or profile: centrifugo";
            section.refuse(Options.AUDIENCE, "missing", Options.AUDIENCE.type.expected() + remedy);
        }
        boolean limited = section.has(Options.LIFETIME_MAX) || (profile == Profile.STRICT && required.contains("exp"));
        Optional<Duration> lifetime = limited ? Optional.of(section.get(Options.LIFETIME_MAX)) : Optional.empty();
        return new ClaimRules(
                profile,
                section.find(Options.AUDIENCE),
                section.find(Options.ISSUER),
                required,
                lifetime,
                section.get(Options.USER_CLAIM));
    }

    private static Set<String> required(Section section, Profile profile) {
        if (!section.has(Options.REQUIRED_CLAIMS)) {
            return profile == Profile.STRICT ? ClaimRules.STRICT_CLAIMS : Set.of();
        }
        List<String> claims = section.texts(Options.REQUIRED_CLAIMS);
        return claims.stream().map(claim -> claim.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    private static ApiKeyConfig apiKey(int index, Section section) {
        boolean inline = section.has(Options.API_KEY);
        if (inline == section.has(Options.API_KEY_FILE)) {
            section.problems().add(section.name(), inline ? "key and keyFile" : "no key", "either key or keyFile");
        }
        String name = section.get(Options.API_KEY_NAME, "api-" + (index + 1));
        return new ApiKeyConfig(
                name,
                secret(section, Options.API_KEY, Options.API_KEY_FILE, name).orElse(new Secret.Inline("")),
                capabilities(section, Options.KEY_ALLOW, CapabilityRules.SERVER_API),
                section.get(Options.KEY_CLIENT_PORT));
    }

    /** Reads a secret or its file. In place of the secret, a variable named after its owner is printed. */
    private static Optional<Secret> secret(Section section, Option<String> inline, Option<Path> file, String owner) {
        Optional<Secret> secret = section.secret(inline, Secret::isSecret).map(Secret.Inline::new);
        if (secret.isPresent()) {
            String variable = ("SKEIN_" + owner + "_" + inline.key).replaceAll("[\\W_]+", "_");
            section.print(inline, "\"${" + variable.toUpperCase(Locale.ROOT) + "}\"");
        }
        return secret.or(() -> section.find(file).map(Secret.InFile::new));
    }

    /** Reads one rule or a list of rules. */
    private static List<Capability> capabilities(Section section, Option<String> option, List<Capability> byDefault) {
        List<String> rules =
                section.isText(option) ? section.find(option).stream().toList() : section.texts(option);
        if (rules.size() > Limits.CAPABILITIES_MAX) {
            section.refuse(option, rules.size() + " rules", "at most " + Limits.CAPABILITIES_MAX);
            return List.of();
        }
        List<Capability> capabilities = new ArrayList<>(section.has(option) ? List.of() : byDefault);
        rules.forEach(rule -> section.problems()
                .attempt(() -> CapabilityRules.parse(section.name(option), rule))
                .ifPresent(capabilities::add));
        section.print(
                option,
                YamlText.quoteAll(
                        capabilities.stream().map(CapabilityRules::format).toList()));
        return List.copyOf(capabilities);
    }
}

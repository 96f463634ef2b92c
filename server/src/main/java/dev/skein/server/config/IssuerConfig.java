package dev.skein.server.config;

import dev.skein.proto.admin.v1.Capability;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One issuer of tokens: {@code node.access.tokens}, or an entry of {@code node.access.issuers}.
 *
 * @param name its path in the configuration, for messages
 * @param keys what verifies its signatures
 * @param claims what its tokens must contain
 * @param allow the capabilities of its tokens that have no {@code caps} claim
 * @param accepts which types of token it may sign
 * @param clientPort whether the client port accepts its tokens too, and not only the gateway
 * @param holders who holds its tokens
 */
public record IssuerConfig(
        String name,
        KeySource keys,
        ClaimRules claims,
        List<Capability> allow,
        Accepts accepts,
        boolean clientPort,
        Holders holders) {

    /** Who holds a credential. This decides where private channels, namespace options and hooks apply to it. */
    public enum Holders {
        /** They apply at every port. */
        USERS,
        /** They apply nowhere. */
        SERVICES,
        /** They apply only to clients of the gateway. */
        UNSPECIFIED
    }

    /** Types of token. A subscription token has a {@code channel} claim. */
    public enum Accepts {
        ALL,
        CONNECTION,
        SUBSCRIPTION
    }

    /** An issuer with the defaults of its profile. */
    public static IssuerConfig of(String name, KeySource keys, ClaimRules claims) {
        return new IssuerConfig(
                name, keys, claims, List.of(), Accepts.ALL, !claims.isCentrifugo(), Holders.UNSPECIFIED);
    }

    static IssuerConfig read(Section section) {
        KeySource keys = keys(section);
        ClaimRules claims = ClaimRules.read(section);
        return new IssuerConfig(
                section.name(),
                keys,
                claims,
                CapabilityRules.read(section, Options.TOKEN_ALLOW, List.of()),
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
                .or(() -> AccessConfig.secret(section, Options.SECRET, Options.SECRET_FILE, owner)
                        .map(KeySource.SharedSecret::new))
                .orElseGet(() -> new KeySource.JwksFile(section.get(Options.JWKS)));
    }

    /** The URL is never shown in a message, because a wrong one may hold a password. */
    private static Optional<KeySource> jwksUrl(Section section) {
        return section.secret(Options.JWKS_URL, IssuerConfig::isHttps).map(url -> {
            section.print(Options.JWKS_URL, ConfigPrinter.quote(url.strip()));
            return new KeySource.JwksUrl(
                    URI.create(url.strip()), section.find(Options.JWKS_TRUST), section.get(Options.JWKS_REFRESH));
        });
    }

    static boolean isHttps(String text) {
        try {
            URI url = new URI(text.strip());
            return "https".equalsIgnoreCase(url.getScheme()) && url.getHost() != null && url.getUserInfo() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }
}

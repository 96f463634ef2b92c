package dev.skein.server.config;

import dev.skein.proto.admin.v1.Capability;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * One issuer of tokens: {@code node.access.tokens}, or an entry of {@code node.access.issuers}.
 *
 * @param name its path in the configuration, for messages
 * @param keys what verifies its signatures
 * @param claims what its tokens must contain
 * @param allow the capabilities of its tokens that have no {@code caps} claim
 * @param accepts which types of token it may sign
 * @param clientPort whether the client port accepts its tokens too, and not only the gateway
 */
public record IssuerConfig(
        String name, KeySource keys, ClaimRules claims, List<Capability> allow, Accepts accepts, boolean clientPort) {

    private static final List<String> SOURCES = List.of("jwks", "jwksUrl", "publicKey", "secret", "secretFile");
    private static final Duration REFRESH_DEFAULT = Duration.ofMinutes(5);

    /** Types of token. A subscription token has a {@code channel} claim. */
    public enum Accepts {
        ALL,
        CONNECTION,
        SUBSCRIPTION
    }

    /** An issuer with the defaults of its profile. */
    public static IssuerConfig of(String name, KeySource keys, ClaimRules claims) {
        return new IssuerConfig(name, keys, claims, List.of(), Accepts.ALL, !claims.isCentrifugo());
    }

    static IssuerConfig read(String name, Section section) {
        KeySource keys = keys(name, section);
        ClaimRules claims = ClaimRules.read(section);
        IssuerConfig issuer = new IssuerConfig(
                name,
                keys,
                claims,
                CapabilityRules.read(section),
                section.word("accepts", Accepts.class, Accepts.ALL),
                // Centrifugo's permissions are a namespace's gateway options, which the client port does not apply.
                section.flag("clientPort", !claims.isCentrifugo()));
        section.refuseUnknownKeys();
        return issuer;
    }

    private static KeySource keys(String name, Section section) {
        List<String> given = SOURCES.stream().filter(section::has).toList();
        String sources = "exactly one of " + String.join(", ", SOURCES);
        if (given.isEmpty()) {
            section.problems().add(section.name("jwks"), "missing", sources);
        } else if (given.size() > 1) {
            section.problems().add(name, String.join(" and ", given), sources + "; list several under issuers");
        }
        for (String key : List.of("jwksTrust", "jwksRefresh")) {
            if (section.has(key) && !given.contains("jwksUrl")) {
                section.problems().add(section.name(key), "present", "only beside jwksUrl");
            }
        }
        return jwksUrl(section)
                .or(() -> section.optionalPath("publicKey", "a PEM file").map(KeySource.PublicKeyFile::new))
                .or(() -> AccessConfig.secret(section, "secret").map(KeySource.SharedSecret::new))
                .orElseGet(() -> jwksFile(section));
    }

    private static KeySource jwksFile(Section section) {
        return new KeySource.JwksFile(section.optionalPath("jwks", "a file with a JWK set; for a URL, use jwksUrl")
                .orElse(Path.of("")));
    }

    /** The URL is never shown in a message, because a wrong one may hold a password. */
    private static Optional<KeySource> jwksUrl(Section section) {
        return section.optionalSecret("jwksUrl", IssuerConfig::isHttps, "an https:// URL without user name or password")
                .map(url -> new KeySource.JwksUrl(
                        URI.create(url.strip()),
                        section.optionalPath("jwksTrust", "a PEM file"),
                        section.duration("jwksRefresh", REFRESH_DEFAULT, Duration.ofSeconds(1), Duration.ofDays(1))));
    }

    private static boolean isHttps(String text) {
        try {
            URI url = new URI(text.strip());
            return "https".equalsIgnoreCase(url.getScheme()) && url.getHost() != null && url.getUserInfo() == null;
        } catch (URISyntaxException malformed) {
            return false;
        }
    }
}

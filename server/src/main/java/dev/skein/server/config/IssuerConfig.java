package dev.skein.server.config;

import dev.skein.proto.admin.v1.Capability;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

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

    /** Who holds a token. This decides whether private channels, namespace options and hooks apply to it. */
    public enum Holders {
        /** They apply at every port. */
        USERS,
        /** They apply nowhere. */
        SERVICES
    }

    /** Types of token. A subscription token has a {@code channel} claim. */
    public enum Accepts {
        ALL,
        CONNECTION,
        SUBSCRIPTION
    }

    /** An issuer with the defaults of its profile. */
    public static IssuerConfig of(String name, KeySource keys, ClaimRules claims) {
        return new IssuerConfig(name, keys, claims, List.of(), Accepts.ALL, !claims.isCentrifugo(), Holders.USERS);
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

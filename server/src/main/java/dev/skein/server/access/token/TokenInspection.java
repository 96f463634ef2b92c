package dev.skein.server.access.token;

import dev.skein.core.TimeSource;
import dev.skein.server.access.jwt.ParsedToken;
import dev.skein.server.access.jwt.RefusalCause;
import dev.skein.server.access.jwt.RefusedCredential;
import dev.skein.server.access.jwt.TokenTimes;
import dev.skein.server.access.keys.AccessFileException;
import dev.skein.server.access.keys.Issuer;
import dev.skein.server.config.AccessConfig;
import dev.skein.server.config.CapabilityRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What a node with a given configuration makes of a token, for {@code skein token inspect}. Uses the node's own
 * verifier. Revocations live in the cluster and are not checked.
 *
 * @param header the decoded header; empty if it is malformed
 * @param claims the decoded claims; empty if they are malformed
 * @param accepted what the token allows; empty if it is refused or was not verified
 * @param refused why it is refused; empty if it is accepted or was not verified
 * @param keys each issuer's keys, and problems with them
 */
public record TokenInspection(
        Map<String, Object> header,
        Map<String, Object> claims,
        Optional<Accepted> accepted,
        Optional<Refused> refused,
        List<String> keys) {

    /** The longest token that any issuer accepts. */
    public static final int TOKEN_CHARS_MAX = ParsedToken.CHARS_MAX;

    /**
     * What a valid token allows.
     *
     * @param issuer the issuer's path in the configuration
     * @param user empty for an anonymous user
     * @param channel the channel of a subscription token
     * @param allow the capabilities of the token, as rules
     * @param expiresMs when the connection or subscription ends; {@link Long#MAX_VALUE}: never
     * @param clientPort whether the client port accepts it too, and not only the gateway
     */
    public record Accepted(
            String issuer,
            String user,
            Optional<String> channel,
            List<String> allow,
            long expiresMs,
            boolean clientPort) {}

    /** Why a token is refused, in the words of the node's log. */
    public record Refused(RefusalCause cause, String message) {}

    /** Decodes a token without verifying it. Only a malformed one is refused. */
    public static TokenInspection decode(String token) {
        try {
            ParsedToken.parse(token);
            return of(token, Optional.empty(), Optional.empty(), List.of());
        } catch (RefusedCredential refused) {
            return refused(token, refused, List.of());
        }
    }

    /** Verifies a token as a subscription token if it names a channel. Fetches JWKS URLs, and blocks meanwhile. */
    public static TokenInspection verify(String token, AccessConfig config, TimeSource time)
            throws AccessFileException {
        try (TokenVerifier verifier =
                new TokenVerifier(config.issuers(), config.guests().orElse(List.of()), time, () -> {})) {
            List<String> keys = new ArrayList<>();
            verifier.issuers().forEach(issuer -> load(issuer, keys));
            try {
                return of(token, Optional.of(accept(token, verifier, time)), Optional.empty(), keys);
            } catch (RefusedCredential refused) {
                return refused(token, refused, keys);
            }
        }
    }

    private static void load(Issuer issuer, List<String> lines) {
        String name = issuer.config().name();
        try {
            issuer.keys().load();
            lines.add(name + ": " + issuer.keys().current().keys());
            issuer.keys().current().notes().forEach(note -> lines.add(name + ": " + note));
        } catch (AccessFileException failed) {
            lines.add(String.valueOf(failed.getMessage()));
        } finally {
            // No further fetches, so that an unknown key is final.
            issuer.keys().close();
        }
    }

    private static Accepted accept(String token, TokenVerifier verifier, TimeSource time) throws RefusedCredential {
        if (part(token, 1).get("channel") instanceof String channel && !channel.isEmpty()) {
            ChannelGrant grant = verifier.verifyChannel(token);
            if (grant.expiresMs() <= time.wallMillis()) {
                throw TokenTimes.expired("token expire_at", grant.expiresMs(), time.wallMillis());
            }
            String issuer = grant.token().issuer().config().name();
            return new Accepted(
                    issuer,
                    grant.token().subject(),
                    Optional.of(channel),
                    grant.allow().stream()
                            .map(each -> CapabilityRules.word(each) + "=" + channel)
                            .sorted()
                            .toList(),
                    grant.expiresMs(),
                    false);
        }
        Grant grant = verifier.verify(token);
        Grant.Token source = (Grant.Token) grant.source();
        return new Accepted(
                source.issuer().config().name(),
                source.subject(),
                Optional.empty(),
                grant.capabilities().list().stream()
                        .map(CapabilityRules::format)
                        .toList(),
                grant.expiresMs(),
                grant.isForClientPort());
    }

    private static TokenInspection refused(String token, RefusedCredential refused, List<String> keys) {
        return of(token, Optional.empty(), Optional.of(new Refused(refused.refusal(), refused.text())), keys);
    }

    private static TokenInspection of(
            String token, Optional<Accepted> accepted, Optional<Refused> refused, List<String> keys) {
        return new TokenInspection(part(token, 0), part(token, 1), accepted, refused, List.copyOf(keys));
    }

    private static Map<String, Object> part(String token, int index) {
        String[] parts = token.split("\\.", 3);
        try {
            return token.length() <= TOKEN_CHARS_MAX && index < parts.length
                    ? ParsedToken.object("", parts[index])
                    : Map.of();
        } catch (RefusedCredential malformed) {
            return Map.of();
        }
    }
}

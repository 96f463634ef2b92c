package dev.skein.backend;

import com.nimbusds.jwt.JWTClaimsSet;
import dev.skein.core.Checks;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/** What a token says. Immutable: each method returns a new one. {@link TokenSigner} signs it. */
public final class Token {

    /** What a token can allow on channels. */
    public enum Right {
        SUBSCRIBE,
        PUBLISH,
        HISTORY,
        PRESENCE,
        DELETE
    }

    private final JWTClaimsSet claims;
    private final List<Map<String, Object>> capabilities;
    private final Duration ttl;

    private Token(JWTClaimsSet.Builder claims, List<Map<String, Object>> capabilities, Duration ttl) {
        this.claims = claims.build();
        this.capabilities = capabilities;
        this.ttl = ttl;
    }

    /** Lets a user connect, for an hour. Without {@link #allow}, the issuer's default capabilities apply. */
    public static Token forUser(String user) {
        return new Token(
                new JWTClaimsSet.Builder().subject(Objects.requireNonNull(user, "user")),
                List.of(),
                Duration.ofHours(1));
    }

    /** Lets a connected user subscribe to one channel, such as a private one, and also publish, read or see presence. */
    public static Token forSubscription(String user, String channel, Right... also) {
        Checks.check(!channel.isEmpty(), "channel", "missing", "a channel");
        List<Right> rights = List.of(also);
        Checks.check(
                !rights.contains(Right.SUBSCRIBE) && !rights.contains(Right.DELETE),
                "also",
                rights,
                "PUBLISH, HISTORY or PRESENCE");
        return forUser(user).with("channel", channel).with("allow", words(also));
    }

    /** Adds rights on a channel or pattern, such as {@code chat:*}. */
    public Token allow(String channels, Right... rights) {
        Checks.check(rights.length > 0, "rights", "none", "at least one");
        Checks.check(claims.getClaim("channel") == null, "token", "for a subscription", "one from forUser");
        Map<String, Object> added = Map.of("channels", channels, "permissions", words(rights));
        return new Token(
                new JWTClaimsSet.Builder(claims),
                Stream.concat(capabilities.stream(), Stream.of(added)).toList(),
                ttl);
    }

    /** What others see with each message of the user: anything that Jackson can write as JSON. */
    public Token withInfo(Object info) {
        return with("info", Json.MAPPER.convertValue(info, Object.class));
    }

    /** By which it can be revoked. By default, each signature gets a random one. */
    public Token withId(String id) {
        return with("jti", id);
    }

    /** How long it is valid after it is signed. */
    public Token withTtl(Duration validity) {
        Checks.check(validity.toSeconds() >= 1, "ttl", validity, "1 s or more");
        return new Token(new JWTClaimsSet.Builder(claims), capabilities, validity);
    }

    JWTClaimsSet.Builder claimsAt(Instant now) {
        return new JWTClaimsSet.Builder(claims)
                .claim("caps", capabilities.isEmpty() ? null : capabilities)
                .claim("iat", now.getEpochSecond())
                .claim("exp", now.plus(ttl).getEpochSecond())
                .jwtID(Objects.requireNonNullElseGet(
                        claims.getJWTID(), () -> UUID.randomUUID().toString()));
    }

    private Token with(String claim, Object value) {
        return new Token(new JWTClaimsSet.Builder(claims).claim(claim, value), capabilities, ttl);
    }

    private static List<String> words(Right... rights) {
        return Stream.of(rights)
                .map(right -> right.name().toLowerCase(Locale.ROOT))
                .toList();
    }
}

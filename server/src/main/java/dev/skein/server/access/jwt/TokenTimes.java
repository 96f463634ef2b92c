package dev.skein.server.access.jwt;

import dev.skein.core.text.Durations;
import dev.skein.server.config.ClaimRules;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/**
 * The time claims of a token, in milliseconds since 1970.
 *
 * @param issuedMs {@code iat}; 0 if it is unknown
 * @param notBeforeMs when the token becomes valid
 * @param expiresMs {@code exp}; {@link Long#MAX_VALUE} without one
 */
public record TokenTimes(long issuedMs, long notBeforeMs, long expiresMs) {

    /** Later times would overflow as milliseconds. */
    public static final long SECONDS_MAX = 1L << 40;

    /** How far the issuer's clock may be ahead of this node's. */
    private static final long SKEW_MS = 30_000;

    /** Reads the claims and checks the lifetime. */
    public static TokenTimes read(Map<String, Object> claims, ClaimRules rules, long nowMs) throws RefusedCredential {
        long issuedMs = millis(claims, "iat", rules, 0);
        long expiresMs = millis(claims, "exp", rules, Long.MAX_VALUE);
        long notBeforeMs = millis(claims, "nbf", rules, 0);
        if (rules.isCentrifugo()) {
            // Centrifugo ignores iat. A future one is dropped, or it would escape revocation and the lifetime limit.
            issuedMs = issuedMs > nowMs + SKEW_MS ? 0 : issuedMs;
        } else if (expiresMs <= issuedMs) {
            throw new RefusedCredential(RefusalCause.CLAIMS, "token exp", "not after iat", "a later time");
        }
        if (rules.lifetimeMax().isPresent()) {
            checkLifetime(
                    issuedMs == 0 ? nowMs + SKEW_MS : issuedMs,
                    expiresMs,
                    rules.lifetimeMax().get());
        }
        return new TokenTimes(issuedMs, Math.max(issuedMs, notBeforeMs), expiresMs);
    }

    /** Called after every other check, because these refusals make the client fetch another token of the same kind. */
    public void checkValidAt(long nowMs) throws RefusedCredential {
        if (expiresMs <= nowMs) {
            throw expired("token", expiresMs, nowMs);
        }
        if (notBeforeMs > nowMs + SKEW_MS) {
            throw new RefusedCredential(
                    RefusalCause.NOT_YET_VALID,
                    "token",
                    "not valid before " + instant(notBeforeMs),
                    "nbf and iat no later than " + instant(nowMs) + "; check the issuer's clock");
        }
    }

    public static RefusedCredential expired(String name, long expiresMs, long nowMs) {
        return new RefusedCredential(
                RefusalCause.EXPIRED,
                name,
                "expired at " + instant(expiresMs),
                "a new one; the time is " + instant(nowMs));
    }

    private static void checkLifetime(long fromMs, long expiresMs, Duration lifetimeMax) throws RefusedCredential {
        if (expiresMs - fromMs > lifetimeMax.toMillis()) {
            throw new RefusedCredential(
                    RefusalCause.LIFETIME,
                    "token lifetime",
                    expiresMs == Long.MAX_VALUE
                            ? "unlimited"
                            : Durations.format(Duration.ofSeconds((expiresMs - fromMs + 999) / 1_000)),
                    "at most lifetimeMax, " + Durations.format(lifetimeMax));
        }
    }

    private static long millis(Map<String, Object> claims, String name, ClaimRules rules, long absent)
            throws RefusedCredential {
        Object value = claims.get(name);
        if (value == null && !rules.required().contains(name)) {
            return absent;
        }
        double seconds = value instanceof Number number ? number.doubleValue() : Double.NaN;
        if (rules.isCentrifugo()) {
            // Centrifugo also accepts a number in quotes, and times of any size.
            if (value instanceof String text && text.matches("[0-9]{1,18}(\\.[0-9]{1,9})?")) {
                seconds = Double.parseDouble(text);
            }
            seconds = Math.max(1, Math.min(SECONDS_MAX - 1.0, seconds));
        }
        if (seconds > 0 && seconds < SECONDS_MAX) {
            return (long) (seconds * 1_000);
        }
        String found =
                value == null ? "missing" : seconds >= SECONDS_MAX ? "too large, perhaps milliseconds" : "malformed";
        throw new RefusedCredential(RefusalCause.CLAIMS, "token " + name, found, "a number of seconds since 1970");
    }

    private static Instant instant(long millis) {
        return Instant.ofEpochSecond(millis / 1_000);
    }
}

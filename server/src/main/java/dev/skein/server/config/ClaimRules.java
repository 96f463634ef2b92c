package dev.skein.server.config;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * What an issuer's tokens must contain.
 *
 * @param profile how claims are interpreted
 * @param audience a value that {@code aud} must contain; empty: not checked
 * @param issuer the value of {@code iss}; empty: not checked
 * @param required which of {@code sub}, {@code aud}, {@code iat} and {@code exp} must be present
 * @param lifetimeMax the longest time from {@code iat}, or else from now, to {@code exp}; empty: no limit
 * @param userClaim the claim that names the user
 */
public record ClaimRules(
        Profile profile,
        Optional<String> audience,
        Optional<String> issuer,
        Set<String> required,
        Optional<Duration> lifetimeMax,
        String userClaim) {

    /** The rules of {@code profile: centrifugo} without further settings. */
    public static final ClaimRules CENTRIFUGO =
            new ClaimRules(Profile.CENTRIFUGO, Optional.empty(), Optional.empty(), Set.of(), Optional.empty(), "sub");

    static final Set<String> STRICT_CLAIMS = Set.of("sub", "aud", "iat", "exp");

    /** How claims are interpreted, and the defaults of the other rules. */
    public enum Profile {
        /** Requires {@code sub}, {@code aud}, {@code iat} and {@code exp}, and limits the lifetime. */
        STRICT,
        /** Accepts what Centrifugo accepts. */
        CENTRIFUGO
    }

    /** The default rules for an audience. */
    public static ClaimRules strict(String audience, Optional<String> issuer, Duration lifetimeMax) {
        return new ClaimRules(
                Profile.STRICT, Optional.of(audience), issuer, STRICT_CLAIMS, Optional.of(lifetimeMax), "sub");
    }

    public boolean isCentrifugo() {
        return profile == Profile.CENTRIFUGO;
    }
}

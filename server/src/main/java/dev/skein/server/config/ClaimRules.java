package dev.skein.server.config;

import dev.skein.core.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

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

    private static final Set<String> STRICT_CLAIMS = Set.of("sub", "aud", "iat", "exp");
    private static final Pattern CLAIM = Pattern.compile("sub|aud|iat|exp", Pattern.CASE_INSENSITIVE);
    private static final Duration LIFETIME_DEFAULT = Duration.ofHours(24);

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

    static ClaimRules read(Section section) {
        Profile profile = section.word("profile", Profile.class, Profile.STRICT);
        Set<String> required = required(section, profile);
        if (required.contains("aud") && !section.has("audience")) {
            section.problems()
                    .add(
                            section.name("audience"),
                            "missing",
                            "the value that the aud claim must contain; for tokens without aud, set requiredClaims or"
                                    + " profile: centrifugo");
        }
        boolean limited = section.has("lifetimeMax") || (profile == Profile.STRICT && required.contains("exp"));
        Duration lifetimeMax = section.duration(
                "lifetimeMax",
                LIFETIME_DEFAULT,
                Duration.ofSeconds(1),
                Duration.ofMillis(Limits.TOKEN_LIFETIME_MS_MAX));
        return new ClaimRules(
                profile,
                section.optionalText("audience", text -> !text.isBlank(), "the value that the aud claim must contain"),
                section.optionalText("issuer", text -> !text.isBlank(), "the value of the iss claim"),
                required,
                limited ? Optional.of(lifetimeMax) : Optional.empty(),
                section.optionalText("userClaim", text -> !text.isBlank(), "the name of a claim")
                        .orElse("sub"));
    }

    private static Set<String> required(Section section, Profile profile) {
        if (!section.has("requiredClaims")) {
            return profile == Profile.STRICT ? STRICT_CLAIMS : Set.of();
        }
        List<String> claims = section.texts("requiredClaims", CLAIM, "sub, aud, iat or exp");
        return claims.stream().map(claim -> claim.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }
}

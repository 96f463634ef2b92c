package dev.skein.examples.chat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;

/** Signs tokens with the secret that the backend shares with Skein. */
final class Tokens {

    private static final Duration LIFETIME = Duration.ofMinutes(15);

    private final byte[] secret;

    Tokens(String secret) {
        this.secret = secret.getBytes(StandardCharsets.UTF_8);
        if (this.secret.length < 32) {
            throw new IllegalArgumentException(
                    "token secret: " + this.secret.length + " bytes (expected: at least 32)");
        }
    }

    /** What a user publishes passes {@link Moderation}. */
    String forUser(String name) {
        return sign(name, List.of(capability(ChatServer.ROOM, "subscribe", "publish", "history", "presence")));
    }

    private static Map<String, Object> capability(String channels, String... permissions) {
        return Map.of("channels", channels, "permissions", List.of(permissions));
    }

    private String sign(String subject, List<Map<String, Object>> capabilities) {
        Instant now = Instant.now();
        JWTClaimsSet claims = new JWTClaimsSet.Builder()
                .subject(subject)
                .audience("skein")
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plus(LIFETIME)))
                .claim("caps", capabilities)
                .build();
        try {
            SignedJWT jwt = new SignedJWT(new JWSHeader(JWSAlgorithm.HS256), claims);
            jwt.sign(new MACSigner(secret));
            return jwt.serialize();
        } catch (JOSEException unusable) {
            throw new IllegalStateException(unusable);
        }
    }
}

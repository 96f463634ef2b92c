package dev.skein.benchmarks.audience;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Signs users' tokens for the gateways of one run. */
public record Tokens(String secret) {
    private static final Duration LIFETIME = Duration.ofHours(1);

    /** The section {@code node.access} of a gateway that accepts them. */
    public Map<String, Object> access() {
        Map<String, Object> issuer = Map.of(
                "secret",
                secret,
                "audience",
                "skein",
                "holders",
                "users",
                "allow",
                List.of("subscribe,publish,history,presence=*"));
        return Map.of("issuers", List.of(issuer));
    }

    public String of(String user) {
        long now = Instant.now().getEpochSecond();
        String claims = "{\"sub\":\"" + user + "\",\"aud\":\"skein\",\"iat\":" + now + ",\"exp\":"
                + (now + LIFETIME.toSeconds()) + "}";
        String signed = encode("{\"alg\":\"HS256\"}".getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));
        return signed + "."
                + encode(Hashing.hmacSha256(secret.getBytes(UTF_8))
                        .hashString(signed, UTF_8)
                        .asBytes());
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}

package dev.skein.server.config;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.skein.core.Checks;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A symmetric key of the Standard Webhooks specification. No error message contains it. Immutable. */
public final class SigningKey {
    private static final String PREFIX = "whsec_";
    private static final String ALGORITHM = "HmacSHA256";
    private static final int BYTES_MIN = 24;
    private static final int BYTES_MAX = 64;
    private static final int GENERATED_BYTES = 32;

    private final SecretKeySpec key;

    private SigningKey(byte[] bytes) {
        key = new SecretKeySpec(bytes, ALGORITHM);
    }

    public static String generateSecret() {
        byte[] bytes = new byte[GENERATED_BYTES];
        new SecureRandom().nextBytes(bytes);
        return PREFIX + Base64.getEncoder().encodeToString(bytes);
    }

    static boolean isSecret(String text) {
        int bytes = decode(text).length;
        return bytes >= BYTES_MIN && bytes <= BYTES_MAX;
    }

    public static SigningKey parse(String secret) {
        Checks.check(
                isSecret(secret),
                "webhook.secret",
                "not shown",
                PREFIX + " and " + BYTES_MIN + " to " + BYTES_MAX + " bytes in base64; leave it out to get one");
        return new SigningKey(decode(secret));
    }

    /** The value of the header {@code webhook-signature}. */
    public String sign(String id, long epochSeconds, byte[] body) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            mac.update((id + "." + epochSeconds + ".").getBytes(US_ASCII));
            return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(body));
        } catch (GeneralSecurityException missing) {
            throw new IllegalStateException("every Java platform has " + ALGORITHM, missing);
        }
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SigningKey signing && key.equals(signing.key);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    /** The default would show a hash of the key. */
    @Override
    public String toString() {
        return "SigningKey";
    }

    /** No bytes if the text is not a secret. */
    private static byte[] decode(String secret) {
        try {
            return secret.startsWith(PREFIX)
                    ? Base64.getDecoder().decode(secret.substring(PREFIX.length()))
                    : new byte[0];
        } catch (IllegalArgumentException notBase64) {
            return new byte[0];
        }
    }
}

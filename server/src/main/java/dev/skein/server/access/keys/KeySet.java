package dev.skein.server.access.keys;

import com.nimbusds.jose.jwk.JWK;
import dev.skein.core.text.Printable;
import dev.skein.server.access.jwt.JoseJson;
import dev.skein.server.access.jwt.VerificationKey;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * An issuer's keys at one moment.
 *
 * @param keys those that verify signatures
 * @param notes for the operator: each key that was skipped and why, and weak secrets
 */
public record KeySet(List<VerificationKey> keys, List<String> notes) {

    static final KeySet EMPTY = new KeySet(List.of(), List.of());

    static final int BYTES_MAX = 1 << 20;

    /** A token without a {@code kid} may be tried with each of them. */
    private static final int KEYS_MAX = 64;

    private static final int ENTRIES_MAX = 1_024;
    private static final int NOTES_MAX = 8;

    /**
     * Parses a JWK set. Keys that cannot verify signatures are skipped (RFC 7517, section 5).
     *
     * @param source names the file or URL in messages
     * @param published whether others can read the set, in which case a symmetric key is no secret and is skipped
     * @throws AccessFileException if the text is not a JWK set or has no usable key
     */
    public static KeySet parse(String source, String text, boolean published) throws AccessFileException {
        List<VerificationKey> keys = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        List<?> entries = entries(source, text);
        for (int i = 0; i < entries.size(); i++) {
            try {
                keys.add(key(entries.get(i), published));
            } catch (IllegalArgumentException unusable) {
                if (notes.size() < NOTES_MAX) {
                    notes.add("skipped " + nameOf(entries.get(i), i) + ", " + unusable.getMessage());
                }
            }
        }
        if (keys.isEmpty() || keys.size() > KEYS_MAX) {
            String skipped = notes.isEmpty() ? "" : "; " + String.join("; ", notes);
            throw new AccessFileException(
                    source + ": " + keys.size() + " signing keys (expected: 1 to " + KEYS_MAX + ")" + skipped, null);
        }
        return new KeySet(List.copyOf(keys), List.copyOf(notes));
    }

    private static List<?> entries(String source, String text) throws AccessFileException {
        String expected = " (expected: a JWK set, {\"keys\": [...]}, with at most " + ENTRIES_MAX + " entries)";
        try {
            Map<String, Object> set = JoseJson.object(text.startsWith("\ufeff") ? text.substring(1) : text);
            if (set.get("keys") instanceof List<?> entries) {
                if (entries.size() > ENTRIES_MAX) {
                    throw new AccessFileException(source + ": " + entries.size() + " entries" + expected, null);
                }
                return entries;
            }
            String found =
                    set.containsKey("jwks_uri") ? "an OpenID discovery document; use its jwks_uri" : "no list of keys";
            throw new AccessFileException(source + ": " + found + expected, null);
        } catch (ParseException malformed) {
            throw new AccessFileException(source + ": " + malformed.getMessage() + expected, malformed);
        }
    }

    private static VerificationKey key(Object entry, boolean published) {
        if (!(entry instanceof Map<?, ?> members)) {
            throw new IllegalArgumentException("not a JSON object");
        }
        if (published && "oct".equals(members.get("kty"))) {
            throw new IllegalArgumentException("a symmetric key that is published is not secret");
        }
        // Certificates (x5c, x5t, x5u) play no part in verification, so a malformed one must not cost the key.
        Map<String, Object> used = new HashMap<>();
        members.forEach((name, value) -> used.put(String.valueOf(name), value));
        used.keySet().removeIf(name -> name.startsWith("x5"));
        JWK jwk;
        try {
            jwk = JWK.parse(used);
        } catch (ParseException | RuntimeException malformed) {
            throw new IllegalArgumentException(Printable.excerpt(String.valueOf(malformed.getMessage())), malformed);
        }
        return VerificationKey.of(jwk);
    }

    private static String nameOf(Object entry, int index) {
        return entry instanceof Map<?, ?> members && members.get("kid") instanceof String id
                ? "kid " + Printable.excerpt(id)
                : "keys[" + index + "]";
    }
}

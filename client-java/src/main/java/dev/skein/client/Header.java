package dev.skein.client;

import dev.skein.core.Checks;
import dev.skein.core.Limits;

/**
 * One header of a message.
 *
 * @param key not empty, at most 128 bytes of UTF-8
 * @param value any bytes
 */
public record Header(String key, Payload value) {

    public Header {
        boolean valid = !key.isEmpty() && Args.utf8Length("header", key) <= Limits.HEADER_KEY_BYTES_MAX;
        Checks.check(valid, "header", "\"" + key + "\"", "1 to " + Limits.HEADER_KEY_BYTES_MAX + " bytes of UTF-8");
    }

    /** A header with text. */
    public static Header of(String key, String text) {
        return new Header(key, Payload.of(text));
    }
}

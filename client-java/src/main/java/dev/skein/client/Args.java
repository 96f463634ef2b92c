package dev.skein.client;

import dev.skein.core.Checks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Pattern;

/** Refuses bad arguments with the one sentence that every refused value gets. */
final class Args {

    static final Duration TIMEOUT_MAX = Duration.ofHours(1);
    private static final Pattern ENDPOINT = Pattern.compile("(\\[[0-9a-fA-F:.]+]|[A-Za-z0-9.-]+):([0-9]{1,5})");
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_-]{0,63}");

    private Args() {}

    static String endpoint(String name, String value) {
        var matcher = ENDPOINT.matcher(value);
        boolean valid = matcher.matches() && Integer.parseInt(matcher.group(2)) <= 65_535;
        Checks.check(valid, name, value, "host:port, the host an address or a name of letters, digits, '-' and '.'");
        return value;
    }

    static String name(String name, String value) {
        Checks.check(
                NAME.matcher(value).matches(),
                name,
                value,
                "1 to 64 lower-case letters, digits, '-' or '_', starting with a letter");
        return value;
    }

    static Duration timeout(String name, Duration value) {
        boolean valid = value.compareTo(Duration.ofMillis(1)) >= 0 && value.compareTo(TIMEOUT_MAX) <= 0;
        Checks.check(valid, name, value, "1 ms to 1 hour");
        return value;
    }

    static int utf8Length(String name, String text) {
        return wellFormed(name, text).getBytes(StandardCharsets.UTF_8).length;
    }

    /** Refuses half a surrogate pair, which the encoder would silently replace by a question mark. */
    static String wellFormed(String name, String text) {
        for (int i = 0; i < text.length(); ) {
            int character = text.codePointAt(i);
            if (character >= Character.MIN_SURROGATE && character <= Character.MAX_SURROGATE) {
                throw new IllegalArgumentException(Checks.text(
                        name,
                        "half a surrogate pair at index " + i,
                        "whole characters; split text between code points"));
            }
            i += Character.charCount(character);
        }
        return text;
    }
}

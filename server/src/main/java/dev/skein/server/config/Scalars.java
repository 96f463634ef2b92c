package dev.skein.server.config;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses whole numbers and booleans. Both throw {@link IllegalArgumentException} with a message for the operator. */
final class Scalars {

    private static final Pattern NUMBER =
            Pattern.compile("([-+]?)(?:0x([0-9a-f]{1,40})|0o([0-7]{1,40})|0b([01]{1,70})|(\\d{1,40}))");

    /** Octal in YAML 1.1 and decimal in YAML 1.2. Up to 07, the two agree. */
    private static final Pattern LEADING_ZERO = Pattern.compile("[-+]?0+([89]|[1-9]\\d{1,40})");

    private Scalars() {}

    static long number(String name, String text, long min, long max) {
        String digits = text.replace("_", "").toLowerCase(Locale.ROOT);
        Matcher zero = LEADING_ZERO.matcher(digits);
        if (zero.matches()) {
            throw refuse(name, text, zero.group(1) + " without the leading zero, which YAML can read as octal");
        }
        Matcher number = NUMBER.matcher(digits);
        if (number.matches()) {
            int[] radix = {16, 8, 2, 10};
            for (int i = 0; i < radix.length; i++) {
                if (number.group(i + 2) != null) {
                    BigInteger value = new BigInteger(number.group(1) + number.group(i + 2), radix[i]);
                    if (value.bitLength() < Long.SIZE && value.longValue() >= min && value.longValue() <= max) {
                        return value.longValue();
                    }
                }
            }
        }
        throw refuse(name, text, "a whole number, " + min + " to " + max);
    }

    static boolean flag(String name, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw refuse(name, text, "true or false");
        };
    }

    private static IllegalArgumentException refuse(String name, String text, String expected) {
        return new IllegalArgumentException(Checks.text(name, Printable.excerpt(text), expected));
    }
}

package dev.skein.core.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats sizes in bytes. A prefix with an {@code i} ({@code Mi}, {@code MiB}) is a power of 1,024, and one
 * without ({@code M}, {@code MB}) is a power of 1,000, as in SI and Kubernetes. A number without a unit is bytes.
 */
public final class Sizes {

    /** What an error message says is expected. */
    public static final String EXPECTED = "a size such as 512B, 256KiB, 64MiB or 1GB";

    private static final Pattern SIZE = Pattern.compile(
            "(?<amount>(?:\\d+(?:_\\d+)*(?:\\.\\d+)?|\\.\\d+)(?:e\\+?\\d{1,2})?) ?"
                    + "(?:(?<prefix>[kmgtp])(?<binary>i)?)?(?<bytes>b|bytes?)?",
            Pattern.CASE_INSENSITIVE);
    private static final String PREFIXES = "kmgtp";
    private static final List<String> BINARY_UNITS = List.of("B", "KiB", "MiB", "GiB", "TiB");

    private Sizes() {}

    /**
     * Parses a size. A fraction of a unit, such as {@code 0.1GiB}, is rounded down to whole bytes.
     *
     * @param name the option or key, for the error message
     * @throws IllegalArgumentException with {@code name: text (expected: ...)}
     */
    public static long parse(String name, String text) {
        return parse(new Spelling(name, text, EXPECTED));
    }

    /** Like {@link #parse}, for a limit of which zero means "none": also accepts words such as {@code unlimited}. */
    public static long parseLimit(String name, String text) {
        Spelling spelling = new Spelling(name, text, EXPECTED);
        return spelling.isUnlimited() ? 0 : parse(spelling);
    }

    /** The size in the largest binary unit that is exact. */
    public static String format(long bytes) {
        int power = 0;
        long amount = bytes;
        while (amount != 0 && amount % 1024 == 0 && power < BINARY_UNITS.size() - 1) {
            amount /= 1024;
            power++;
        }
        return amount + BINARY_UNITS.get(power);
    }

    private static long parse(Spelling spelling) {
        Matcher size = SIZE.matcher(spelling.normalized());
        if (!size.matches()) {
            throw spelling.refuse(EXPECTED);
        }
        String amount = size.group("amount");
        String prefix = size.group("prefix");
        boolean binary = size.group("binary") != null;
        if (prefix != null && !binary && Character.isUpperCase(prefix.charAt(0)) && "b".equals(size.group("bytes"))) {
            throw spelling.refuse(amount + prefix + "B or " + amount + prefix + "iB; " + prefix + "b can mean bits");
        }
        int power = prefix == null ? 0 : PREFIXES.indexOf(prefix.toLowerCase(Locale.ROOT)) + 1;
        BigDecimal exact = new BigDecimal(amount.replace("_", ""))
                .multiply(BigDecimal.valueOf(binary ? 1024 : 1000).pow(power));
        BigDecimal bytes = exact.setScale(0, RoundingMode.DOWN);
        // Zero often means "unlimited", so nothing is rounded to it.
        if (bytes.compareTo(exact) != 0 && (power == 0 || bytes.signum() == 0)) {
            throw spelling.refuse("a whole number of bytes");
        }
        if (bytes.compareTo(BigDecimal.valueOf(Long.MAX_VALUE)) > 0) {
            throw spelling.refuse("a smaller size; this one overflows");
        }
        return bytes.longValueExact();
    }
}

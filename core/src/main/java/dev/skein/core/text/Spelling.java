package dev.skein.core.text;

import dev.skein.core.Checks;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** A quantity as somebody typed it, with the name that error messages give it. */
final class Spelling {

    private static final int LENGTH_MAX = 100;
    private static final Pattern SPACES = Pattern.compile("[\\h\\v]+");
    private static final Set<String> UNLIMITED = Set.of("unlimited", "infinity", "infinite", "forever", "never");

    private final String name;
    private final String text;
    private final String normalized;

    Spelling(String name, String text, String expected) {
        this.name = name;
        this.text = text;
        if (text.length() > LENGTH_MAX) {
            throw refuse(expected);
        }
        this.normalized = SPACES.matcher(text).replaceAll(" ").strip();
    }

    /** The text with single spaces inside and none around it. */
    String normalized() {
        return normalized;
    }

    boolean isUnlimited() {
        return UNLIMITED.contains(normalized.toLowerCase(Locale.ROOT));
    }

    IllegalArgumentException refuse(String expected) {
        return new IllegalArgumentException(Checks.text(name, Printable.excerpt(text), expected));
    }
}

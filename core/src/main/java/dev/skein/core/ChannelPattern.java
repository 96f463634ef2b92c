package dev.skein.core;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which channels a permission concerns: one ({@code namespace:name}), those that begin alike ({@code namespace:prefix*}, also
 * {@code namespace:*}), or every channel ({@code *}). There is no other wildcard, no namespace is implied, and case counts.
 *
 * <p>Every valid channel name can be written, and is compared exactly, without Unicode normalisation. A star that is
 * part of a name is written {@code \*}, so that a misplaced wildcard is refused and does not silently match nothing.
 * Backslashes directly before a star are doubled; all others stand for themselves.
 */
public final class ChannelPattern {

    private static final String EVERY = "*";
    private static final Pattern BASIC = Pattern.compile("[\\w.:@#$+=,~!*-]*");
    private static final int SHOWN_MAX = 80;

    private static final String EXPECTED = "namespace:name, namespace:prefix* or *; names of 1 to "
            + ChannelName.NAME_BYTES_MAX + " bytes without control characters; \\* for a star in a name";

    private final String text;

    /** Null: every channel. */
    private final @Nullable String start;

    private final boolean open;

    private ChannelPattern(String text, @Nullable String start, boolean open) {
        this.text = text;
        this.start = start;
        this.open = open;
    }

    /**
     * Reads a pattern.
     *
     * @throws IllegalArgumentException saying what a pattern is
     */
    public static ChannelPattern parse(String text) {
        if (text.equals(EVERY)) {
            return new ChannelPattern(text, null, true);
        }
        int colon = text.indexOf(':');
        check(colon > 0, text);
        StringBuilder name = new StringBuilder();
        boolean open = false;
        int backslashes = 0;
        for (int i = colon + 1; i < text.length(); i++) {
            char c = text.charAt(i);
            check(!open, text);
            if (c == '*') {
                name.setLength(name.length() - (backslashes + 1) / 2);
                open = backslashes % 2 == 0;
            }
            if (!open) {
                name.append(c);
            }
            backslashes = c == '\\' ? backslashes + 1 : 0;
        }
        String namespace = text.substring(0, colon);
        try {
            ChannelName.checkNamespace(namespace);
            String start =
                    open && name.isEmpty() ? namespace + ":" : new ChannelName(namespace, name.toString()).full();
            return new ChannelPattern(text, start, open);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(problem(text), invalid);
        }
    }

    /** Whether a text has characters that nodes below feature level 7 refuse in a pattern. */
    public static boolean isExtended(String text) {
        return !BASIC.matcher(text).matches();
    }

    /**
     * Reads a pattern of one namespace, as subscriptions and consumer groups need it.
     *
     * @throws IllegalArgumentException for {@code *}, and as {@link #parse} does
     */
    public static ChannelPattern parseInNamespace(String text) {
        if (text.equals(EVERY)) {
            throw new IllegalArgumentException(
                    Checks.text("channels", "\"*\"", "channels of one namespace, such as namespace:*"));
        }
        return parse(text);
    }

    /** The namespace; empty for the pattern of every channel. */
    public String namespace() {
        return start == null ? "" : start.substring(0, start.indexOf(':'));
    }

    /** The text without its wildcard and escapes: every covered full name begins with it. */
    public String prefix() {
        return start == null ? "" : start;
    }

    /** Whether it ends with the wildcard, rather than naming one channel. */
    public boolean isPrefix() {
        return open;
    }

    /** Whether it covers every channel that another pattern covers. */
    public boolean covers(ChannelPattern other) {
        return (open || !other.open) && covers(other.prefix());
    }

    /** Whether it is the pattern of every channel. */
    public boolean isEvery() {
        return start == null;
    }

    /** Whether it covers a channel, written with its namespace. */
    public boolean covers(String fullName) {
        return start == null || (open ? fullName.startsWith(start) : fullName.equals(start));
    }

    /** Whether it may cover channels of this namespace. */
    public boolean reaches(String namespace) {
        return start == null || (start.startsWith(namespace) && start.startsWith(":", namespace.length()));
    }

    /** As it was read. */
    @Override
    public String toString() {
        return text;
    }

    private static void check(boolean holds, String text) {
        if (!holds) {
            throw new IllegalArgumentException(problem(text));
        }
    }

    private static String problem(String text) {
        StringBuilder shown = new StringBuilder("\"");
        text.chars()
                .limit(SHOWN_MAX)
                .forEach(c ->
                        shown.append(c > ' ' && c < 0x7f ? String.valueOf((char) c) : String.format("\\u%04x", c)));
        return Checks.text("channels", shown.append(text.length() > SHOWN_MAX ? "...\"" : "\""), EXPECTED);
    }
}

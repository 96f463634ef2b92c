package dev.skein.core;

import java.nio.charset.StandardCharsets;

/**
 * A channel's name with its namespace. Written {@code namespace:name}; a name without a colon belongs to the namespace
 * {@code default}. The name itself may contain further colons.
 *
 * @param namespace lower-case letters, digits, '-' and '_', 1 to 64, starting with a letter
 * @param name 1 to {@value #NAME_BYTES_MAX} bytes of UTF-8 without control characters
 */
public record ChannelName(String namespace, String name) {

    /** Namespace of channels that name none. */
    public static final String DEFAULT_NAMESPACE = "default";

    /** Longest name, in bytes of UTF-8: it stands in every index key. */
    public static final int NAME_BYTES_MAX = 256;

    private static final int NAMESPACE_MAX = 64;

    public ChannelName {
        checkNamespace(namespace);
        checkName(name);
    }

    /**
     * Reads a channel as a client writes it.
     *
     * @throws IllegalArgumentException naming the part that is wrong
     */
    public static ChannelName parse(String channel) {
        int colon = channel.indexOf(':');
        return colon < 0
                ? new ChannelName(DEFAULT_NAMESPACE, channel)
                : new ChannelName(channel.substring(0, colon), channel.substring(colon + 1));
    }

    /** Refuses a bad namespace name. */
    public static void checkNamespace(String namespace) {
        if (!isNamespace(namespace)) {
            throw new IllegalArgumentException(Checks.text(
                    "namespace",
                    shorten(namespace),
                    "1 to 64 lower-case letters, digits, '-' or '_', starting with a letter"));
        }
    }

    private static boolean isNamespace(String text) {
        boolean valid = !text.isEmpty() && text.length() <= NAMESPACE_MAX && isLowerCase(text.charAt(0));
        for (int i = 1; valid && i < text.length(); i++) {
            char c = text.charAt(i);
            valid = isLowerCase(c) || c >= '0' && c <= '9' || c == '-' || c == '_';
        }
        return valid;
    }

    private static boolean isLowerCase(char c) {
        return c >= 'a' && c <= 'z';
    }

    /** Whether a name is valid, as far as that can be told at a glance: most names are ASCII. False says nothing. */
    private static boolean isPlain(String name) {
        boolean plain = !name.isEmpty() && name.length() <= NAME_BYTES_MAX;
        for (int i = 0; plain && i < name.length(); i++) {
            char c = name.charAt(i);
            plain = c >= ' ' && c <= '~';
        }
        return plain;
    }

    /** {@code namespace:name}, always with the namespace: what is hashed and stored. */
    public String full() {
        return namespace + ":" + name;
    }

    @Override
    public String toString() {
        return full();
    }

    private static void checkName(String name) {
        boolean valid = isPlain(name)
                || !name.isEmpty()
                        && name.length() <= NAME_BYTES_MAX
                        && name.codePoints().noneMatch(ChannelName::isForbidden)
                        && name.getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX;
        if (!valid) {
            throw new IllegalArgumentException(Checks.text(
                    "channel", shorten(name), "1 to " + NAME_BYTES_MAX + " bytes of UTF-8 without control characters"));
        }
    }

    /**
     * Control characters, halves of pairs, and those that Unicode will never give a meaning. None of this ever changes, as what is assigned does from one Java version to the
     * next: replicas decide by it.
     */
    private static boolean isForbidden(int codePoint) {
        int type = Character.getType(codePoint);
        boolean never = (codePoint & 0xFFFE) == 0xFFFE || codePoint >= 0xFDD0 && codePoint <= 0xFDEF;
        return type == Character.CONTROL || type == Character.SURROGATE || never;
    }

    private static String shorten(String text) {
        String visible = text.codePoints()
                .limit(80)
                .collect(
                        StringBuilder::new,
                        (out, c) -> {
                            if (isForbidden(c)) {
                                out.append(String.format("\\u%04x", c));
                            } else {
                                out.appendCodePoint(c);
                            }
                        },
                        StringBuilder::append)
                .toString();
        return "\"" + visible + (text.length() > 80 ? "...\" (" + text.length() + " characters)" : "\"");
    }
}

package dev.skein.core.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** Escapes untrusted text, so that it stays on one line of a terminal or a log and cannot control either. */
public final class Printable {

    private static final int EXCERPT_LENGTH_MAX = 80;

    private Printable() {}

    /** Replaces every character that {@link #isUnsafe} with a backslash escape. Other text is unchanged. */
    public static String escape(CharSequence text) {
        StringBuilder out = new StringBuilder(text.length());
        text.codePoints().forEach(character -> append(out, character));
        return out.toString();
    }

    /** Decodes UTF-8 and escapes the result. A byte that is not valid UTF-8 is written as {@code \xNN}. */
    public static String escape(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer decoded = CharBuffer.allocate(bytes.length);
        StringBuilder out = new StringBuilder(bytes.length);
        while (in.hasRemaining()) {
            CoderResult result = decoder.decode(in, decoded.clear(), true);
            out.append(escape(decoded.flip()));
            for (int i = 0; result.isError() && i < result.length(); i++) {
                out.append(String.format("\\x%02x", in.get()));
            }
        }
        return out.toString();
    }

    /** The escaped beginning of a value, for an error message. */
    public static String excerpt(String text) {
        if (text.isEmpty()) {
            return "empty";
        }
        return text.length() <= EXCERPT_LENGTH_MAX
                ? escape(text)
                : escape(text.substring(0, EXCERPT_LENGTH_MAX)) + "...";
    }

    /** Control characters, line separators, bidirectional overrides and isolates, and unpaired surrogates. */
    public static boolean isUnsafe(int character) {
        return Character.isISOControl(character)
                || (character >= 0x2028 && character <= 0x202e)
                || (character >= 0x2066 && character <= 0x2069)
                || Character.getType(character) == Character.SURROGATE;
    }

    private static void append(StringBuilder out, int character) {
        switch (character) {
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> {
                if (isUnsafe(character)) {
                    out.append(String.format(character < 0x80 ? "\\x%02x" : "\\u%04x", character));
                } else {
                    out.appendCodePoint(character);
                }
            }
        }
    }
}

package dev.skein.server.runtime;

import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * What counts as JSON. The gateway and the namespace option {@code payload} share this definition, so a payload that a
 * JSON namespace accepts can be sent to every JSON client. Thread-safe.
 */
public final class JsonText {
    /** Nesting depth of objects and arrays. Reached: the text is refused without reading further. */
    public static final int DEPTH_MAX = 128;

    private static final JsonFactory FACTORY = JsonFactory.builderWithJackson2Defaults()
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
            .build();

    private JsonText() {}

    /**
     * Opens a parser for UTF-8. On its own, Jackson would also detect UTF-16 and UTF-32, which no client reads. The
     * parser throws the unchecked {@link JacksonException} for malformed JSON.
     *
     * @throws IOException if the text is in another encoding or starts with a byte order mark
     */
    public static JsonParser parser(byte[] text) throws IOException {
        if (hasByteOrderMark(text)) {
            throw new IOException("text that starts with a byte order mark");
        }
        if (!UnsafeByteOperations.unsafeWrap(text).isValidUtf8()) {
            throw new IOException("bytes that are not UTF-8");
        }
        for (byte each : text) {
            if (each == 0) {
                throw new IOException("text with a NUL byte");
            }
        }
        return FACTORY.createParser(ObjectReadContext.empty(), text);
    }

    /** Whether the text starts with the UTF-8 byte order mark, which is three bytes long. */
    public static boolean hasByteOrderMark(byte[] text) {
        return text.length > 2 && text[0] == (byte) 0xEF && text[1] == (byte) 0xBB && text[2] == (byte) 0xBF;
    }

    /**
     * Returns why the text is not exactly one JSON value, or null if it is. The result never quotes the text.
     *
     * @param objectOnly whether the value must be an object
     */
    public static @Nullable String problem(byte[] text, boolean objectOnly) {
        try (JsonParser parser = parser(text)) {
            JsonToken first = parser.nextToken();
            if (first == null) {
                return "empty";
            }
            parser.skipChildren();
            if (parser.nextToken() != null) {
                return "more than one JSON value";
            }
            return objectOnly && first != JsonToken.START_OBJECT ? "JSON that is not an object" : null;
        } catch (IOException | JacksonException invalid) {
            return describe(invalid);
        }
    }

    /** Describes a parser's failure in a few words, without Jackson's class names and without quoting the input. */
    public static String describe(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof StreamConstraintsException) {
            return message.contains("nesting depth")
                    ? "JSON nested deeper than " + DEPTH_MAX + " levels"
                    : "JSON with a number of over " + StreamReadConstraints.DEFAULT_MAX_NUM_LEN
                            + " digits or a name of over " + StreamReadConstraints.DEFAULT_MAX_NAME_LEN + " characters";
        }
        if (failure instanceof JacksonException invalid) {
            TokenStreamLocation at = invalid.getLocation();
            return "invalid JSON" + (at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr());
        }
        return message;
    }
}

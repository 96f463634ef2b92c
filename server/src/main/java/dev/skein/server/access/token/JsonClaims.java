package dev.skein.server.access.token;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import java.util.Base64;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Claims that hold values of applications. */
final class JsonClaims {

    /** Jackson 2's defaults write a character above U+FFFF as two escapes, which clients receive byte for byte. */
    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults().build();

    private JsonClaims() {}

    /**
     * An application's bytes: a JSON value, or base64, which wins.
     *
     * @return empty when neither is there
     */
    static ByteString bytes(Map<?, ?> claims, String json, String base64) {
        Object encoded = claims.get(base64);
        if (encoded != null && !encoded.equals("")) {
            try {
                return ByteString.copyFrom(Base64.getDecoder().decode(String.valueOf(encoded)));
            } catch (IllegalArgumentException notBase64) {
                throw malformed(base64, "base64");
            }
        }
        return json(claims, json);
    }

    /** A JSON value as its text; empty when it isn't there. */
    static ByteString json(Map<?, ?> claims, String json) {
        Object value = claims.get(json);
        try {
            return value == null ? ByteString.EMPTY : ByteString.copyFrom(JSON.writeValueAsBytes(value));
        } catch (JacksonException tooDeep) {
            throw malformed(json, "a JSON value");
        }
    }

    /** A nested object; empty when it isn't there. */
    static Map<?, ?> object(Map<?, ?> claims, String name) {
        Object value = claims.get(name);
        if (value != null && !(value instanceof Map<?, ?>)) {
            throw malformed(name, "an object");
        }
        return value == null ? Map.of() : (Map<?, ?>) value;
    }

    static IllegalArgumentException malformed(String name, String expected) {
        return new IllegalArgumentException(Checks.text(name, "malformed", expected));
    }
}

package dev.skein.server.access.jwt;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.text.ParseException;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** Parses the JSON objects of tokens and key sets. */
public final class JoseJson {

    /** The limit of the parser in Nimbus. */
    private static final int DEPTH_MAX = 255;

    private static final JsonFactory JSON = new JsonFactory();

    private JoseJson() {}

    /** Parses an object. The exception's message names the cause and quotes nothing of the text. */
    public static Map<String, Object> object(String text) throws ParseException {
        try {
            Map<String, Object> object = text.stripLeading().startsWith("{") ? JSONObjectUtils.parse(text) : null;
            if (object != null) {
                return object;
            }
        } catch (ParseException malformed) {
            if (isTooDeep(text)) {
                throw new ParseException("JSON nested deeper than " + DEPTH_MAX + " levels", 0);
            }
        }
        throw new ParseException("not a JSON object with unique names", 0);
    }

    private static boolean isTooDeep(String text) {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), text)) {
            while (parser.nextToken() != null) {
                if (parser.streamReadContext().getNestingDepth() > DEPTH_MAX) {
                    return true;
                }
            }
            return false;
        } catch (JacksonException malformed) {
            return false;
        }
    }
}

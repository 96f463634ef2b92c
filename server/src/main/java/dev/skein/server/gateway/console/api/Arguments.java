package dev.skein.server.gateway.console.api;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;

/** The JSON object of a request. A field of the wrong type causes an {@link IllegalArgumentException}. */
final class Arguments {

    private static final ObjectReader JSON =
            new ObjectMapper().reader().with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private final JsonNode fields;

    private Arguments(JsonNode fields) {
        this.fields = fields;
    }

    static Arguments parse(byte[] body) {
        try {
            return of("request body", body.length == 0 ? JSON.createObjectNode() : JSON.readTree(body));
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException(Checks.text("request body", "malformed", "a JSON object"), malformed);
        }
    }

    private static Arguments of(String name, JsonNode value) {
        check(value.isObject(), name, value, "a JSON object");
        return new Arguments(value);
    }

    /** Empty if the field is absent. */
    String text(String name) {
        JsonNode value = fields.path(name);
        boolean valid = value.isString() && StandardCharsets.UTF_8.newEncoder().canEncode(value.asString());
        check(valid || !fields.hasNonNull(name), name, value, "a string of Unicode characters");
        return valid ? value.asString() : "";
    }

    /** For a destructive request, whose sender may have meant another field to narrow it. */
    void allowOnly(String... names) {
        List<String> known = List.of(names);
        fields.propertyNames()
                .forEach(name -> Checks.check(
                        known.contains(name) || !fields.hasNonNull(name),
                        "field",
                        Printable.excerpt(name),
                        "only " + String.join(", ", known)));
    }

    /** Refuses fields that the server API honours, and that would be ignored here. */
    void refuse(String... names) {
        for (String name : names) {
            Checks.check(!fields.hasNonNull(name), name, "set", "none in the console; use the server API");
        }
    }

    String requiredText(String name) {
        String value = text(name);
        Checks.check(!value.isEmpty(), name, "missing", "a string");
        return value;
    }

    /** False if the field is absent. */
    boolean flag(String name) {
        JsonNode value = fields.path(name);
        check(value.isBoolean() || !fields.hasNonNull(name), name, value, "true or false");
        return value.asBoolean();
    }

    OptionalLong number(String name, long min) {
        if (!fields.hasNonNull(name)) {
            return OptionalLong.empty();
        }
        JsonNode value = fields.path(name);
        boolean valid = value.isIntegralNumber() && value.canConvertToLong() && value.asLong() >= min;
        check(valid, name, value, "an integer of " + min + " or more");
        return OptionalLong.of(value.asLong());
    }

    long requiredNumber(String name, long min) {
        OptionalLong value = number(name, min);
        Checks.check(value.isPresent(), name, "missing", "an integer of " + min + " or more");
        return value.getAsLong();
    }

    /** The field {@code epoch}; 0 if it is absent. It is a string because JavaScript's numbers have only 53 bits. */
    long epoch() {
        String value = text("epoch");
        try {
            return value.isEmpty() ? 0 : Long.parseUnsignedLong(value);
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException(
                    Checks.text("epoch", Printable.excerpt(value), "the epoch of an earlier response"), malformed);
        }
    }

    /** Empty if the field is absent. */
    List<Arguments> objects(String name) {
        JsonNode value = fields.path(name);
        check(value.isArray() || !fields.hasNonNull(name), name, value, "an array");
        List<Arguments> objects = new ArrayList<>();
        value.forEach(element -> objects.add(of(name + "[" + objects.size() + "]", element)));
        return objects;
    }

    private static void check(boolean holds, String name, JsonNode value, String expected) {
        if (!holds) {
            throw new IllegalArgumentException(Checks.text(name, Printable.excerpt(value.toString()), expected));
        }
    }
}

package dev.skein.server.config;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.skein.proto.admin.v1.EdgeOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * What clients of the edge may do in a new namespace, as the file says it: the keys are {@link EdgeOptions}' fields, the words their
 * values without the enum's name. A default is left out, so that what means the same is the same.
 */
final class EdgeRuleWords {

    private static final List<FieldDescriptor> FIELDS =
            EdgeOptions.getDescriptor().getFields();

    private EdgeRuleWords() {}

    /** All options and what holds, defaults too. */
    static Map<String, Object> print(EdgeOptions options) {
        Map<String, Object> values = new LinkedHashMap<>();
        for (FieldDescriptor field : FIELDS) {
            Object value = options.getField(field);
            values.put(
                    field.getJsonName(),
                    value instanceof EnumValueDescriptor word
                            ? words(field).get(Math.max(0, word.getNumber() - 1))
                            : value);
        }
        return values;
    }

    static FieldDescriptor field(String key) {
        return FIELDS.stream()
                .filter(field -> field.getJsonName().equals(key))
                .findFirst()
                .orElseThrow();
    }

    /** In the order of their numbers, from 1 on; the first is the default. */
    static List<String> words(FieldDescriptor field) {
        List<EnumValueDescriptor> values = field.getEnumType().getValues();
        String unspecified = values.get(0).getName();
        int prefix = unspecified.length() - "UNSPECIFIED".length();
        return values.stream()
                .skip(1)
                .map(value -> value.getName().substring(prefix).toLowerCase(Locale.ROOT))
                .toList();
    }
}

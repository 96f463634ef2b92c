package dev.skein.server.audit.log;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** Writes requests and responses as {@code field=value} pairs, without payloads and secrets. Stateless. */
final class MessageText {

    /** Left out like every field of type bytes. */
    private static final Set<String> CONFIDENTIAL = Set.of("secret", "previous_secret", "notice");
    /** In the order of preference. */
    private static final List<String> TARGETS =
            List.of("channel", "namespace", "name", "node", "id", "token_id", "subject");

    private static final int ELEMENTS_MAX = 8;

    private MessageText() {}

    /** All arguments, with the first elements of lists. */
    static String ofRequest(Message request) {
        StringJoiner text = new StringJoiner(" ");
        write("", request, ELEMENTS_MAX, text);
        return text.toString();
    }

    /** The same, but lists of messages are only counted. */
    static String ofResponse(Message response) {
        StringJoiner text = new StringJoiner(" ");
        write("", response, 0, text);
        return text.toString();
    }

    /** The channel, namespace, node or key that a message names; empty if there is none. */
    static String target(Message message) {
        for (String name : TARGETS) {
            FieldDescriptor field = message.getDescriptorForType().findFieldByName(name);
            if (field != null && message.getField(field) instanceof String value && !value.isEmpty()) {
                return withoutSecret(field, value);
            }
        }
        return message.getAllFields().entrySet().stream()
                .filter(field -> !isConfidential(field.getKey()))
                .map(field -> field.getValue() instanceof Message nested ? target(nested) : "")
                .filter(found -> !found.isEmpty())
                .findFirst()
                .orElse("");
    }

    private static void write(String prefix, Message message, int elementsMax, StringJoiner text) {
        message.getAllFields().forEach((field, value) -> {
            String name = prefix + field.getName();
            if (isConfidential(field)) {
                text.add(name + "=(omitted)");
            } else if (value instanceof Message nested) {
                write(name + ".", nested, elementsMax, text);
            } else if (value instanceof List<?> list && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                text.add(name + ".count=" + list.size());
                for (int i = 0; i < Math.min(list.size(), elementsMax); i++) {
                    write(name + "." + i + ".", (Message) list.get(i), elementsMax, text);
                }
            } else {
                text.add(name + "=" + withoutSecret(field, value.toString()));
            }
        });
    }

    private static boolean isConfidential(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING || CONFIDENTIAL.contains(field.getName());
    }

    /** People give a whole API key, {@code id.secret}, where its id is expected. */
    private static String withoutSecret(FieldDescriptor field, String value) {
        return field.getName().equals("id") ? value.replaceFirst("(?s)\\..+", ".***") : value;
    }
}

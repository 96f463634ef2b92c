package dev.skein.server.gateway.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.skein.proto.client.v1.FoldedHistoryResponse;
import dev.skein.proto.edge.v1.ApiPublication;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/** The direct writers against the schema. The messages are filled by reflection, so a new field is noticed. */
class PublicationJsonTest {
    private static final List<String> TEXTS = List.of("", "ann", "\"\\\n\0", "é😀");
    private static final List<String> VALUES = List.of("", "1", "{\"a\":\r\n[\"é😀\"]}", "\"é😀\"");

    private final Random random = new Random(1);

    @Test
    void aPublicationIsWhatItsSchemaSays() throws IOException {
        for (int i = 0; i < 500; i++) {
            Message publication = filled(ApiPublication.newBuilder());

            assertSameJson(bySchema(publication), new String(JsonFields.bytes(publication), UTF_8));
        }
    }

    @Test
    void aPageIsWhatItsSchemaSaysAlsoWhenItIsWrittenAgain() throws IOException {
        for (int messages = 0; messages <= 3; messages++) {
            FoldedHistoryResponse.Builder building =
                    FoldedHistoryResponse.newBuilder().setRead(messages);
            building.getPositionBuilder().setEpoch(7).setSerial(9);
            for (int serial = 1; serial <= messages; serial++) {
                building.addMessagesBuilder()
                        .getMessageBuilder()
                        .setSerial(serial)
                        .getBodyBuilder()
                        .setPayload(ByteString.copyFromUtf8(VALUES.get(serial)));
            }
            FoldedHistoryResponse page = building.build();
            var expected = ApiChanges.withoutMessages(page);
            page.getMessagesList().forEach(each -> expected.addPublications(ApiChanges.folded(each, 7)));

            for (int time = 0; time < 2; time++) {
                ByteString json = new FoldedJson(page, false, true).write();
                assertSameJson(bySchema(expected.build()), json.toStringUtf8());
            }
        }
    }

    private static void assertSameJson(String expected, String actual) {
        assertEquals(JsonMapper.shared().readTree(expected), JsonMapper.shared().readTree(actual));
        assertEquals(1, actual.lines().count(), actual);
    }

    private static String bySchema(Message message) throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JsonMapper.shared().createGenerator(text)) {
            JsonFields.write(out, message);
        }
        return text.toString();
    }

    private Message filled(Message.Builder message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            for (int count = random.nextInt(3); count > 0; count--) {
                if (field.isRepeated()) {
                    message.addRepeatedField(field, value(message, field));
                } else {
                    message.setField(field, value(message, field));
                }
            }
        }
        return message.build();
    }

    private Object value(Message.Builder of, FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> TEXTS.get(random.nextInt(TEXTS.size()));
            case BYTE_STRING -> ByteString.copyFromUtf8(VALUES.get(random.nextInt(VALUES.size())));
            case LONG -> random.nextLong(3) << 40;
            case INT -> random.nextInt(3);
            case BOOLEAN -> random.nextBoolean();
            default -> filled(of.newBuilderForField(field));
        };
    }
}

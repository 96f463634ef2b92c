package dev.skein.server.gateway.feed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import com.google.protobuf.Message;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.replication.TailMessage;
import dev.skein.server.gateway.protocol.ApiChanges;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Publications;
import dev.skein.server.messaging.publish.PublishCheck;
import java.io.StringWriter;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** A message as JSON for {@code /poll} and {@code /events}, with its author and its change. */
final class FeedMessages {

    private static final JsonFactory JSON =
            JsonFactory.builderWithJackson2Defaults().build();

    private FeedMessages() {}

    static String text(TailMessage message, long epoch) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            write(out, message, epoch);
        }
        return text.toString();
    }

    static void write(JsonGenerator out, TailMessage message, long epoch) {
        Publication publication = Publications.carried(Publications.of(message, epoch), Codecs.JSON);
        byte[] data = publication.getData().toByteArray();
        out.writeStartObject();
        out.writeNumberProperty("offset", message.serial());
        out.writeNumberProperty("time", message.timeMillis());
        if (Codecs.JSON.carries(data)) {
            out.writeName("data");
            out.writeRawValue(publication.getData().toStringUtf8());
        } else {
            out.writeBinaryProperty("b64data", data);
        }
        if (publication.hasInfo()) {
            out.writeName("info");
            writeValue(out, publication.getInfo());
        }
        MessageBody body = message.stored().getBody();
        if (body.hasChange()) {
            out.writeName("change");
            writeValue(out, ApiChanges.written(body.getChange()));
        }
        if (!publication.getKey().isEmpty()) {
            out.writeStringProperty("key", publication.getKey());
        }
        writeTags(
                out, Maps.filterKeys(publication.getTagsMap(), tag -> !tag.startsWith(PublishCheck.RESERVED_HEADERS)));
        out.writeEndObject();
    }

    private static void writeValue(JsonGenerator out, Message value) {
        out.writeRawValue(new String(Codecs.JSON.write(value), UTF_8));
    }

    private static void writeTags(JsonGenerator out, Map<String, String> tags) {
        if (!tags.isEmpty()) {
            out.writeObjectPropertyStart("tags");
            for (Map.Entry<String, String> tag : tags.entrySet()) {
                out.writeStringProperty(tag.getKey(), tag.getValue());
            }
            out.writeEndObject();
        }
    }
}

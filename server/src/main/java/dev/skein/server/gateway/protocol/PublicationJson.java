package dev.skein.server.gateway.protocol;

import com.google.protobuf.ByteString;
import dev.skein.proto.edge.v1.ApiPublication;
import dev.skein.proto.edge.v1.ApiReaction;
import dev.skein.proto.edge.v1.ClientInfo;
import java.io.IOException;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/**
 * Writes the message that a page has fifty of, without reflection. The result is what {@code JsonFields} would derive
 * from the schema, and {@code PublicationJsonTest} fails if a field is missing here.
 */
record PublicationJson(JsonGenerator out) {

    void write(ApiPublication publication) throws IOException {
        out.writeStartObject();
        out.writeName("data");
        RawJson.write(out, publication.getData());
        text("b64data", publication.getB64Data());
        if (publication.hasInfo()) {
            info(publication.getInfo());
        }
        number("offset", publication.getOffset());
        tags("tags", publication.getTagsMap());
        number("time", publication.getTime());
        text("key", publication.getKey());
        number("version", publication.getVersion());
        number("edited", publication.getEdited());
        appends(publication);
        reactions(publication);
        if (publication.hasEditor()) {
            out.writeStringProperty("editor", publication.getEditor());
        }
        tags("kept_tags", publication.getKeptTagsMap());
        number("expires_in_ms", publication.getExpiresInMs());
        number("edit_offset", publication.getEditOffset());
        number("replies", publication.getReplies());
        number("last_reply", publication.getLastReply());
        number("last_reply_time", publication.getLastReplyTime());
        out.writeEndObject();
    }

    private void info(ClientInfo info) throws IOException {
        out.writeObjectPropertyStart("info");
        out.writeStringProperty("user", info.getUser());
        out.writeStringProperty("client", info.getClient());
        raw("conn_info", info.getConnInfo());
        raw("chan_info", info.getChanInfo());
        out.writeEndObject();
    }

    private void appends(ApiPublication publication) throws IOException {
        if (publication.getAppendsCount() > 0) {
            out.writeArrayPropertyStart("appends");
            for (var append : publication.getAppendsList()) {
                out.writeStartObject();
                raw("data", append.getData());
                text("b64data", append.getB64Data());
                out.writeEndObject();
            }
            out.writeEndArray();
        }
    }

    private void reactions(ApiPublication publication) {
        if (publication.getReactionsCount() > 0) {
            out.writeArrayPropertyStart("reactions");
            for (ApiReaction reaction : publication.getReactionsList()) {
                out.writeStartObject();
                text("reaction", reaction.getReaction());
                number("count", reaction.getCount());
                if (reaction.getOwn()) {
                    out.writeBooleanProperty("own", true);
                }
                out.writeEndObject();
            }
            out.writeEndArray();
        }
    }

    private void tags(String name, Map<String, String> tags) {
        if (!tags.isEmpty()) {
            out.writeObjectPropertyStart(name);
            tags.forEach(out::writeStringProperty);
            out.writeEndObject();
        }
    }

    private void raw(String name, ByteString json) throws IOException {
        if (!json.isEmpty()) {
            out.writeName(name);
            RawJson.write(out, json);
        }
    }

    private void text(String name, String value) {
        if (!value.isEmpty()) {
            out.writeStringProperty(name, value);
        }
    }

    private void number(String name, long value) {
        if (value != 0) {
            out.writeNumberProperty(name, value);
        }
    }
}

package dev.skein.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.google.protobuf.ByteString;
import dev.skein.proto.edge.v1.Command;
import dev.skein.proto.edge.v1.Publication;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.server.gateway.api.ApiCommands;
import dev.skein.server.gateway.feed.Feed.FeedPosition;
import dev.skein.server.gateway.http.SameOrigin;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.JsonCodec;
import dev.skein.server.gateway.protocol.ProtobufCodec;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Frames of the edge's clients: commands, or {@link BadFrameException}; and a payload that was taken from JSON can be sent as JSON. */
final class EdgeFuzzTest {

    private final JsonCodec json = new JsonCodec();
    private final ProtobufCodec protobuf = new ProtobufCodec();

    @FuzzTest(maxDuration = "1m")
    void jsonFrames(byte[] frame) {
        List<Command> commands;
        try {
            commands = json.decode(frame);
        } catch (BadFrameException refused) {
            return;
        }
        assertFalse(commands.isEmpty());
        for (Command command : commands) {
            ByteString data = command.getPublish().getData();
            if (!data.isEmpty()) {
                assertTrue(json.carries(data.toByteArray()), "what came as JSON is JSON");
                byte[] push = json.encode(Reply.newBuilder()
                        .setPush(Push.newBuilder()
                                .setPub(Publication.newBuilder().setData(data)))
                        .build());
                assertTrue(json.carries(push));
            }
        }
    }

    @FuzzTest(maxDuration = "1m")
    void protobufFrames(byte[] frame) {
        try {
            assertFalse(protobuf.decode(frame).isEmpty());
        } catch (BadFrameException refused) {
            return;
        }
    }

    @FuzzTest(maxDuration = "1m")
    void emulationRequests(byte[] request) {
        try {
            json.emulation(request);
        } catch (BadFrameException refused) {
            return;
        }
    }

    @FuzzTest(maxDuration = "1m")
    void apiCommands(byte[] body) {
        try {
            ApiCommands.parse(body)
                    .forEach(command -> assertTrue(json.carries(command.params().toByteArray())));
        } catch (BadFrameException refused) {
            // A refusal may quote the body, also what was escaped there, but never names the parser.
            String text = new String(body, StandardCharsets.UTF_8).toLowerCase(Locale.ROOT);
            boolean mayBeQuoted = text.contains("jackson") || text.contains("\\u");
            assertTrue(mayBeQuoted || !refused.getMessage().contains("jackson"), refused::getMessage);
        }
    }

    @FuzzTest(maxDuration = "1m")
    void forwardingHeaders(byte[] text) {
        String value = new String(text, StandardCharsets.ISO_8859_1);
        HttpHeaders headers =
                DefaultHttpHeadersFactory.headersFactory().withValidation(false).newHeaders();
        headers.set("Origin", "https://other.example").set("Forwarded", value).set("X-Forwarded-Host", value);
        assertTrue(!SameOrigin.matches(headers, false)
                || value.toLowerCase(Locale.ROOT).contains("other.example"));
    }

    /** What an event source says it has seen last. */
    @FuzzTest(maxDuration = "1m")
    void positions(byte[] text) {
        FeedPosition.parse(new String(text, StandardCharsets.UTF_8))
                .ifPresent(position -> assertEquals(Optional.of(position), FeedPosition.parse(position.toString())));
    }

    @FuzzTest(maxDuration = "1m")
    void payloads(byte[] payload) {
        if (json.carries(payload)) {
            assertTrue(ByteString.copyFrom(payload).isValidUtf8());
            byte[] push = json.encode(Reply.newBuilder()
                    .setPush(Push.newBuilder().setPub(Publication.newBuilder().setData(ByteString.copyFrom(payload))))
                    .build());
            assertTrue(json.carries(push), "a payload that is JSON leaves the frame JSON");
        }
    }
}

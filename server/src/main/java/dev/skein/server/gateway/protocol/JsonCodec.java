package dev.skein.server.gateway.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.skein.proto.edge.v1.Command;
import dev.skein.proto.edge.v1.EmulationRequest;
import dev.skein.proto.edge.v1.Push;
import dev.skein.proto.edge.v1.Reply;
import dev.skein.server.runtime.JsonText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** JSON, one message a line. Payloads are JSON values and pass byte for byte. */
public final class JsonCodec implements Codec {

    private static final byte[] NEWLINE = {'\n'};

    private final JsonFactory factory =
            JsonFactory.builderWithJackson2Defaults().build();

    @Override
    public String subprotocol() {
        return "centrifuge-json";
    }

    @Override
    public boolean isText() {
        return true;
    }

    @Override
    public List<Command> decode(byte[] frame) throws BadFrameException {
        List<Command> commands = new ArrayList<>();
        try (JsonParser parser = JsonText.parser(frame)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken() != JsonToken.START_OBJECT) {
                    throw new BadFrameException("a command that is not a JSON object");
                }
                Command.Builder command = Command.newBuilder();
                JsonFields.read(parser, frame, command, JsonFields.SKIP_UNKNOWN);
                commands.add(command.build());
            }
        } catch (IOException | RuntimeException malformed) {
            throw new BadFrameException(malformed);
        }
        if (commands.isEmpty()) {
            throw new BadFrameException("an empty frame");
        }
        return commands;
    }

    /**
     * A request that carries a frame of another connection's session; the frame is a text in it.
     *
     * @throws BadFrameException when it can't be read
     */
    public EmulationRequest emulation(byte[] request) throws BadFrameException {
        EmulationRequest.Builder emulation = EmulationRequest.newBuilder();
        try (JsonParser parser = JsonText.parser(request)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new BadFrameException("not a JSON object");
            }
            while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                String name = parser.currentName();
                String text = parser.nextStringValue();
                if (text == null) {
                    parser.skipChildren();
                } else if (name.equals("session")) {
                    emulation.setSession(text);
                } else if (name.equals("node")) {
                    emulation.setNode(text);
                } else if (name.equals("data")) {
                    emulation.setData(ByteString.copyFromUtf8(text));
                }
            }
        } catch (IOException | JacksonException malformed) {
            throw new BadFrameException(malformed);
        }
        return emulation.build();
    }

    /**
     * One message, of any type.
     *
     * @throws BadFrameException when it can't be read, has an unknown field, or isn't all that there is
     */
    public void read(byte[] text, Message.Builder into) throws BadFrameException {
        read(text, into, KnownFields.EXACT);
    }

    /** The same with another rule for the names of fields. */
    public void read(byte[] text, Message.Builder into, JsonFields.Names names) throws BadFrameException {
        try (JsonParser parser = JsonText.parser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new BadFrameException("not a JSON object");
            }
            JsonFields.read(parser, text, into, names);
            if (parser.nextToken() != null) {
                throw new BadFrameException("more than one JSON value");
            }
        } catch (IOException | RuntimeException malformed) {
            throw new BadFrameException(malformed);
        }
    }

    @Override
    public byte[] encode(Reply reply) {
        return write(reply);
    }

    /** A message of any type. */
    public byte[] write(Message message) {
        return JsonFields.bytes(message);
    }

    /** Data is a text then, so that a difference can be one; one that is no text can't be sent. */
    @Override
    public byte[] encode(Push push, byte @Nullable [] delta) {
        ByteString whole = push.getPub().getData();
        ByteString text = ByteString.copyFrom(delta == null ? new byte[0] : delta);
        boolean shorter = delta != null && text.isValidUtf8() && text.size() < whole.size();
        return encode(Reply.newBuilder()
                .setPush(
                        shorter
                                ? Publications.withDelta(push, quoted(text))
                                : Publications.withData(push, quoted(whole)))
                .build());
    }

    private ByteString quoted(ByteString text) {
        ByteString.Output bytes = ByteString.newOutput();
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), bytes)) {
            out.writeString(text.toStringUtf8());
        }
        return bytes.toByteString();
    }

    @Override
    public boolean carries(byte[] payload) {
        return JsonText.problem(payload, false) == null;
    }

    @Override
    public byte[] frame(List<byte[]> replies) {
        return replies.size() == 1 ? replies.get(0) : joined(replies, NEWLINE);
    }

    static byte[] joined(List<byte[]> parts, byte[] between) {
        int size = between.length * (parts.size() - 1);
        for (byte[] part : parts) {
            size += part.length;
        }
        byte[] whole = new byte[size];
        int at = 0;
        for (byte[] part : parts) {
            if (at > 0) {
                System.arraycopy(between, 0, whole, at, between.length);
                at += between.length;
            }
            System.arraycopy(part, 0, whole, at, part.length);
            at += part.length;
        }
        return whole;
    }
}

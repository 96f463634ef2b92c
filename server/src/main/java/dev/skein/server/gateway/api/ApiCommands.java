package dev.skein.server.gateway.api;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.JsonFields;
import dev.skein.server.runtime.JsonText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses the body of {@code POST /api}: one or more JSON objects, each with {@code method}, {@code params} and an
 * optional {@code id}.
 */
public final class ApiCommands {
    /** Centrifugo also accepts a method's number. A command without a method has number 0. */
    private static final List<String> NUMBERED = List.of(
            "publish",
            "broadcast",
            "unsubscribe",
            "disconnect",
            "presence",
            "presence_stats",
            "history",
            "history_remove",
            "channels",
            "info",
            "rpc",
            "subscribe",
            "refresh");

    private static final long ID_MAX = 0xFFFF_FFFFL;
    private static final ByteString NO_PARAMS = ByteString.copyFromUtf8("{}");
    private static final ByteString EMPTY_ARRAY = ByteString.copyFromUtf8("[]");

    private ApiCommands() {}

    /**
     * One command.
     *
     * @param id repeated in the reply; 0: none
     * @param method in lower case; not necessarily a known one
     * @param params a JSON value
     */
    public record Command(long id, String method, ByteString params) {}

    /** Reads all commands, so that none runs if the body is malformed. */
    public static List<Command> parse(byte[] body) throws BadFrameException {
        List<Command> commands = new ArrayList<>();
        try (JsonParser parser = JsonText.parser(body)) {
            while (parser.nextToken() != null) {
                if (commands.size() == EdgeLimits.BATCH_MAX) {
                    throw new BadFrameException("too many commands (expected: at most " + EdgeLimits.BATCH_MAX + ")");
                }
                commands.add(command(parser, body));
            }
        } catch (IOException | JacksonException malformed) {
            throw new BadFrameException(malformed);
        }
        if (commands.isEmpty()) {
            throw new BadFrameException("empty body (expected: a JSON object with method and params)");
        }
        return commands;
    }

    private static Command command(JsonParser parser, byte[] body) throws IOException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw new IOException("not a JSON object (expected: objects with method and params, one per line)");
        }
        Set<String> given = new HashSet<>();
        long id = 0;
        String method = NUMBERED.get(0);
        ByteString params = NO_PARAMS;
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            String name = parser.currentName().toLowerCase(Locale.ROOT);
            if (parser.nextToken() == JsonToken.VALUE_NULL) {
                continue;
            }
            switch (name) {
                case "id" -> id = id(parser);
                case "method" -> method = method(parser);
                case "params" -> params = params(parser, body);
                default ->
                    throw new IOException(Checks.text("field", Printable.excerpt(name), "only id, method, params"));
            }
            if (!given.add(name)) {
                throw new IOException(Checks.text(name, "given twice", "once"));
            }
        }
        return new Command(id, method, params);
    }

    /** The request at the parser's present token. PHP writes an empty map as {@code []}. */
    static ByteString params(JsonParser parser, byte[] body) {
        ByteString params = JsonFields.raw(parser, body);
        return params.equals(EMPTY_ARRAY) ? NO_PARAMS : params;
    }

    private static long id(JsonParser parser) throws IOException {
        long id = parser.currentToken() == JsonToken.VALUE_NUMBER_INT ? parser.getLongValue() : -1;
        if (id < 0 || id > ID_MAX) {
            throw new IOException("id: invalid (expected: an integer from 0 to " + ID_MAX + ")");
        }
        return id;
    }

    private static String method(JsonParser parser) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_STRING) {
            return parser.getString().toLowerCase(Locale.ROOT);
        }
        if (parser.currentToken() != JsonToken.VALUE_NUMBER_INT) {
            throw new IOException("method: a value of the wrong type (expected: a name such as \"publish\")");
        }
        int number = parser.getIntValue();
        return number >= 0 && number < NUMBERED.size() ? NUMBERED.get(number) : Integer.toString(number);
    }
}

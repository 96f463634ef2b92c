package dev.skein.server.gateway.api;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.server.gateway.api.ApiCommands.Command;
import dev.skein.server.gateway.protocol.BadFrameException;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.runtime.JsonText;
import dev.skein.server.runtime.loop.Loop;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * The body of {@code POST /api/batch}. Each command is an object with one field, which is named like any method of the
 * server API.
 *
 * @param parallel whether all run at once; otherwise each runs when the one before it is answered
 */
record ApiBatch(List<Command> commands, boolean parallel) {

    /** Reads a command's request, and returns what runs it. The future never fails. */
    interface Methods {
        Supplier<CompletableFuture<ApiAnswer>> prepare(Command command) throws BadFrameException;
    }

    static ApiBatch parse(byte[] body) throws BadFrameException {
        List<Command> commands = new ArrayList<>();
        boolean parallel = false;
        try (JsonParser parser = JsonText.parser(body)) {
            require(parser.nextToken() == JsonToken.START_OBJECT, "batch", "an object");
            Set<String> given = new HashSet<>();
            while (nextField(parser)) {
                if (!given.add(parser.currentName())) {
                    throw new IOException(Checks.text(parser.currentName(), "given twice", "once"));
                }
                switch (parser.currentName()) {
                    case "commands" -> readCommands(parser, body, commands);
                    case "parallel" -> {
                        require(parser.currentToken().isBoolean(), "parallel", "true or false");
                        parallel = parser.getBooleanValue();
                    }
                    default ->
                        throw new IOException(Checks.text(
                                "field", Printable.excerpt(parser.currentName()), "only commands, parallel"));
                }
            }
            require(parser.nextToken() == null, "batch", "one JSON value");
        } catch (IOException | JacksonException malformed) {
            throw new BadFrameException(malformed);
        }
        return new ApiBatch(commands, parallel);
    }

    private static void readCommands(JsonParser parser, byte[] body, List<Command> into) throws IOException {
        require(parser.currentToken() == JsonToken.START_ARRAY, "commands", "an array");
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            require(into.size() < EdgeLimits.BATCH_MAX, "commands", "at most " + EdgeLimits.BATCH_MAX);
            require(
                    parser.currentToken() == JsonToken.START_OBJECT && nextField(parser),
                    "command",
                    "an object with a method's name as its field");
            String method = parser.currentName();
            into.add(new Command(0, method, ApiCommands.params(parser, body)));
            if (nextField(parser)) {
                String both = Printable.excerpt(method) + " and " + Printable.excerpt(parser.currentName());
                throw new IOException(Checks.text("field", both, "one method in each command"));
            }
        }
    }

    /** Moves to the value of the object's next field that is not null; false at the object's end. */
    private static boolean nextField(JsonParser parser) {
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            if (parser.nextToken() != JsonToken.VALUE_NULL) {
                return true;
            }
        }
        return false;
    }

    private static void require(boolean condition, String name, String expected) throws IOException {
        if (!condition) {
            throw new IOException(Checks.text(name, "invalid", expected));
        }
    }

    /** Reads all requests first, so that none runs if one is malformed. Responds when all are answered, in order. */
    CompletableFuture<ApiResponse> run(Methods methods, Loop loop) throws BadFrameException {
        List<Supplier<CompletableFuture<String>>> calls = new ArrayList<>();
        for (Command command : commands) {
            Supplier<CompletableFuture<ApiAnswer>> call = methods.prepare(command);
            calls.add(() -> call.get()
                    .thenApply(answer -> answer.object("", command.method()).toStringUtf8()));
        }

        List<CompletableFuture<String>> replies = new ArrayList<>();
        CompletableFuture<String> before = CompletableFuture.completedFuture("");
        for (Supplier<CompletableFuture<String>> call : calls) {
            before = parallel ? call.get() : before.thenComposeAsync(answered -> call.get(), loop::execute);
            replies.add(before);
        }
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                .thenApply(all -> new ApiResponse(
                        HttpResponseStatus.OK,
                        replies.stream()
                                .map(CompletableFuture::join)
                                .collect(Collectors.joining(",", "{\"replies\":[", "]}"))));
    }
}

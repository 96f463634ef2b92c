package dev.skein.server.gateway.api;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.proto.edge.v1.ApiBatchRequest;
import dev.skein.proto.edge.v1.ApiCommand;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Refusal;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Several requests of an application's server in one. Thread-safe; called on event loops. */
final class ApiBatch {

    private final Loops loops;
    private final Methods methods;

    /** What a request may be; never fails. */
    interface Methods {
        CompletableFuture<ApiAnswer> call(String name, Caller caller, Message request);
    }

    ApiBatch(Loops loops, Methods methods) {
        this.loops = loops;
        this.methods = methods;
    }

    /** Answers when all are answered, in their order. */
    CompletableFuture<ApiResponse> ask(Caller caller, ApiBatchRequest request) {
        int count = request.getCommandsCount();
        if (count > EdgeLimits.BATCH_MAX) {
            String text = Checks.text("commands", count, "at most " + EdgeLimits.BATCH_MAX);
            return CompletableFuture.completedFuture(new ApiResponse(HttpResponseStatus.BAD_REQUEST, text));
        }
        Loop loop = loops.here(0);
        List<CompletableFuture<String>> replies = new ArrayList<>();
        CompletableFuture<String> before = CompletableFuture.completedFuture("");
        for (ApiCommand command : request.getCommandsList()) {
            CompletableFuture<String> reply = request.getParallel()
                    ? reply(caller, command)
                    : before.thenComposeAsync(answered -> reply(caller, command), loop::execute);
            replies.add(reply);
            before = reply;
        }
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                .thenApply(all -> new ApiResponse(
                        HttpResponseStatus.OK,
                        replies.stream()
                                .map(CompletableFuture::join)
                                .collect(Collectors.joining(",", "{\"replies\":[", "]}"))));
    }

    private CompletableFuture<String> reply(Caller caller, ApiCommand command) {
        Map<FieldDescriptor, Object> asked = command.getAllFields();
        if (asked.size() != 1) {
            return CompletableFuture.completedFuture(refused(Refusal.BAD_REQUEST.error(
                    Checks.text("command", asked.size() + " methods", "exactly one supported method"))));
        }
        Map.Entry<FieldDescriptor, Object> only = asked.entrySet().iterator().next();
        String name = only.getKey().getName();
        return methods.call(name, caller, (Message) only.getValue())
                .thenApply(answer -> answer instanceof ApiAnswer.Result done
                        ? named(name, done.result())
                        : refused(((ApiAnswer.Refused) answer).error()));
    }

    private static String refused(dev.skein.proto.edge.v1.Error error) {
        return named("error", ApiAnswer.written(error));
    }

    private static String named(String name, Message content) {
        return "{\"" + name + "\":" + ApiAnswer.text(content) + "}";
    }
}

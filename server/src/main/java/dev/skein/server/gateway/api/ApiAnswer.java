package dev.skein.server.gateway.api;

import com.google.protobuf.Message;
import dev.skein.proto.edge.v1.Error;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/** What an application's server is answered. */
sealed interface ApiAnswer {

    /** It was done. */
    record Result(Message result) implements ApiAnswer {}

    /** It can't be. */
    record Refused(Error error) implements ApiAnswer {}

    /** As a member of a JSON object: a result under this name, or an {@code error}. */
    default String field(String resultName) {
        return switch (this) {
            case Result(Message result) -> "\"" + resultName + "\":" + text(result);
            case Refused(Error error) -> "\"error\":" + text(written(error));
        };
    }

    static CompletableFuture<ApiAnswer> refused(Error error) {
        return CompletableFuture.completedFuture(new Refused(error));
    }

    static CompletableFuture<ApiAnswer> refused(dev.skein.proto.error.v1.Error error) {
        return refused(Refusal.of(error));
    }

    static CompletableFuture<ApiAnswer> badRequest(String text) {
        return refused(Refusal.BAD_REQUEST.error(text));
    }

    static String text(Message message) {
        return new String(Codecs.JSON.write(message), StandardCharsets.UTF_8);
    }

    /** As the API writes errors. */
    static Error written(Error error) {
        return error.toBuilder().clearTemporary().build();
    }
}

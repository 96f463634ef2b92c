package dev.skein.server.gateway.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.skein.proto.edge.v1.Error;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.Refusal;
import java.util.concurrent.CompletableFuture;

/** What an application's server is answered. */
sealed interface ApiAnswer {

    /** It was done. */
    record Result(Message result) implements ApiAnswer {}

    /** It can't be. */
    record Refused(Error error) implements ApiAnswer {}

    /** It was done, and the result is JSON already. Only for methods that gRPC does not have. */
    record Written(ByteString json) implements ApiAnswer {}

    /**
     * A JSON object with a result under this name, or an {@code error}.
     *
     * @param before members that come first, each with its comma
     */
    default ByteString object(String before, String resultName) {
        ByteString value = switch (this) {
            case Result(Message result) -> json(result);
            case Written(ByteString json) -> json;
            case Refused(Error error) -> json(written(error));
        };
        String name = this instanceof Refused ? "error" : resultName;
        return ByteString.copyFromUtf8("{" + before + "\"" + name + "\":")
                .concat(value)
                .concat(ByteString.copyFromUtf8("}"));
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

    static ByteString json(Message message) {
        return ByteString.copyFrom(Codecs.JSON.write(message));
    }

    /** As the API writes errors. */
    static Error written(Error error) {
        return error.toBuilder().clearTemporary().build();
    }
}

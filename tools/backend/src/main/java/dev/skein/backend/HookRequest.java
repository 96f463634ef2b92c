package dev.skein.backend;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonNaming;

/**
 * A client's event, about which a hook decides. What the event does not have is null, empty, zero or false.
 *
 * @param client the connection's id
 * @param user in every event but connect; empty for a guest
 * @param method of an RPC
 * @param data the client's payload, unless {@code b64data} has it
 * @param meta what the connect hook attached to the connection
 * @param channels those that a connect command names
 * @param messageId of a publish: the same in every attempt
 */
@JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
public record HookRequest(
        String client,
        String transport,
        @Nullable String user,
        @Nullable String channel,
        @Nullable String method,
        @Nullable JsonNode data,
        @Nullable String b64data,
        @Nullable JsonNode meta,
        @Nullable String name,
        @Nullable String version,
        List<String> channels,
        boolean ephemeral,
        @Nullable MessageChange change,
        @Nullable String messageId,
        long thread,
        List<String> mentions,
        boolean mentionsEverybody,
        @Nullable String traceparent) {

    public HookRequest {
        channels = Objects.requireNonNullElse(channels, List.of());
        mentions = Objects.requireNonNullElse(mentions, List.of());
    }
}

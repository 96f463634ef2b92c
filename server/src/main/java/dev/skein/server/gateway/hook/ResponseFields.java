package dev.skein.server.gateway.hook;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.server.config.HookConfig.Event;
import java.util.List;

/** The fields of an approval that each event uses. Any other makes the response invalid. */
final class ResponseFields {

    static final ByteString NULL = ByteString.copyFromUtf8("null");

    private static final List<String> USED_IN_SUBS = List.of("info", "b64info", "data", "b64data", "override");

    private ResponseFields() {}

    /** @throws IllegalArgumentException if a field would be ignored */
    static void check(Event event, HookResult result) {
        // A backend may answer connect and refresh alike. As in Centrifugo, a connection's user never changes.
        refuseOthers("", event == Event.REFRESH ? result.toBuilder().clearUser().build() : result, used(event));
        result.getSubsMap().values().forEach(options -> refuseOthers("subs.", options, USED_IN_SUBS));
        Checks.check(
                !result.getSkipHistory() || result.getIdempotencyKey().isEmpty(),
                "idempotency_key",
                "set with skip_history",
                "only one of them");
    }

    private static List<String> used(Event event) {
        return switch (event) {
            case CONNECT ->
                List.of("user", "expire_at", "info", "b64info", "data", "b64data", "meta", "channels", "subs");
            case REFRESH -> List.of("expired", "expire_at", "info", "b64info", "meta");
            case SUBSCRIBE -> List.of("expire_at", "info", "b64info", "data", "b64data", "override");
            case SUB_REFRESH -> List.of("expired", "expire_at", "info", "b64info");
            case PUBLISH -> List.of("data", "b64data", "skip_history", "tags", "idempotency_key", "key");
            case RPC -> List.of("data", "b64data");
        };
    }

    private static void refuseOthers(String prefix, HookResult result, List<String> used) {
        result.getAllFields().forEach((field, value) -> {
            if (!used.contains(field.getName()) && !value.equals(NULL)) {
                throw new IllegalArgumentException(
                        Checks.text("field", prefix + field.getName(), "only " + String.join(", ", used)));
            }
        });
    }
}

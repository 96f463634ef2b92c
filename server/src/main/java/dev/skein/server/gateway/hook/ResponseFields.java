package dev.skein.server.gateway.hook;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MessageOrBuilder;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.edge.v1.HookResult;
import dev.skein.server.config.HookConfig.Event;
import dev.skein.server.gateway.protocol.JsonFields;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Matches the field names of one response in any case, as Centrifugo does, and notes those that have no effect. */
final class ResponseFields implements JsonFields.Names {
    static final ByteString NULL = ByteString.copyFromUtf8("null");

    private static final int IGNORED_MAX = 8;

    /** In Centrifugo it hides messages from a subscriber, so ignoring it would disclose them. */
    private static final String FILTER = "server_tags_filter";

    private static final Set<String> USED_IN_SUBS = Set.of("info", "b64info", "data", "b64data", "override");

    private final Event event;
    private final Set<String> ignored = new LinkedHashSet<>();
    private boolean filtered;

    ResponseFields(Event event) {
        this.event = event;
    }

    @Override
    public @Nullable FieldDescriptor find(MessageOrBuilder into, String name, boolean isNull) {
        FieldDescriptor field = into.getDescriptorForType().findFieldByName(name.toLowerCase(Locale.ROOT));
        if (field == null && !isNull) {
            filtered |= name.equalsIgnoreCase(FILTER);
            ignore(name);
        } else if (field != null && !field.isRepeated() && into.hasField(field)) {
            ignore("a duplicate of " + field.getName());
        }
        return field;
    }

    /**
     * Notes the fields of an approval that the event does not use.
     *
     * @throws IllegalArgumentException if ignoring a field would be unsafe
     */
    void check(HookResult result) {
        Checks.check(!filtered, FILTER, "present", "none; it is not supported");
        ignoreOthers("", result, used(event));
        result.getSubsMap().values().forEach(options -> ignoreOthers("subs.", options, USED_IN_SUBS));
        if (result.getSkipHistory() && !result.getIdempotencyKey().isEmpty()) {
            ignore("idempotency_key with skip_history");
        }
    }

    /** The first few names, safe to log. */
    Set<String> ignored() {
        return ignored;
    }

    private static Set<String> used(Event event) {
        return switch (event) {
            case CONNECT ->
                Set.of("user", "expire_at", "info", "b64info", "data", "b64data", "meta", "channels", "subs");
            case REFRESH -> Set.of("expired", "expire_at", "info", "b64info", "meta");
            case SUBSCRIBE -> Set.of("expire_at", "info", "b64info", "data", "b64data", "override");
            case SUB_REFRESH -> Set.of("expired", "expire_at", "info", "b64info");
            case PUBLISH -> Set.of("data", "b64data", "skip_history", "tags", "idempotency_key", "key");
            case RPC -> Set.of("data", "b64data");
        };
    }

    private void ignoreOthers(String prefix, HookResult result, Set<String> used) {
        result.getAllFields().forEach((field, value) -> {
            if (!used.contains(field.getName()) && !value.equals(NULL)) {
                ignore(prefix + field.getName());
            }
        });
    }

    private void ignore(String name) {
        if (ignored.size() < IGNORED_MAX) {
            ignored.add(Printable.excerpt(name));
        }
    }
}

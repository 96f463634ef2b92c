package dev.skein.server.gateway.http;

import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Parameters of an address that is asked for. */
public final class Targets {

    private Targets() {}

    /** The first of that name. */
    public static Optional<String> text(QueryStringDecoder target, String name) {
        return target.parameters().getOrDefault(name, List.of()).stream().findFirst();
    }

    /** Why a target is refused if it has a parameter that would be ignored, or null. */
    public static @Nullable String stray(QueryStringDecoder target, List<String> known) {
        for (var parameter : target.parameters().entrySet()) {
            String name = parameter.getKey();
            if (!known.contains(name)) {
                return Checks.text("query parameter", Printable.excerpt(name), "only " + String.join(", ", known));
            }
            if (parameter.getValue().size() > 1) {
                return Checks.text(name, "given twice", "once");
            }
        }
        return null;
    }

    public static Optional<byte[]> bytes(QueryStringDecoder target, String name) {
        return text(target, name).map(text -> text.getBytes(StandardCharsets.UTF_8));
    }
}

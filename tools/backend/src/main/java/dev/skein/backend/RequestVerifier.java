package dev.skein.backend;

import com.standardwebhooks.Webhook;
import com.standardwebhooks.exceptions.EmptyWebhookSecretException;
import com.standardwebhooks.exceptions.WebhookVerificationException;
import dev.skein.core.Checks;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Checks that a request comes from Skein and is at most five minutes old, and reads it. Pass the headers as a lookup
 * that ignores case, such as {@code request::getHeader}, and the body as it was received. Immutable and thread-safe.
 */
public final class RequestVerifier {

    private static final List<String> SIGNED_HEADERS = List.of("webhook-id", "webhook-timestamp", "webhook-signature");

    private final Webhook key;

    private RequestVerifier(Webhook key) {
        this.key = key;
    }

    /** For the secret of a webhook or of a hook, which begins with {@code whsec_}. */
    public static RequestVerifier of(String secret) {
        try {
            return new RequestVerifier(new Webhook(secret.strip()));
        } catch (EmptyWebhookSecretException | IllegalArgumentException _) {
            throw new IllegalArgumentException(Checks.text("secret", "not shown", "whsec_ and bytes in base64"));
        }
    }

    /** The messages of a request to a webhook. */
    public WebhookBatch webhook(Function<String, @Nullable String> headers, byte[] body)
            throws InvalidSignatureException {
        return Json.MAPPER.treeToValue(verified(headers, body).required("data"), WebhookBatch.class);
    }

    /** The event of a request to a hook. */
    public HookRequest hook(Function<String, @Nullable String> headers, byte[] body) throws InvalidSignatureException {
        return Json.MAPPER.treeToValue(verified(headers, body), HookRequest.class);
    }

    private JsonNode verified(Function<String, @Nullable String> headers, byte[] body)
            throws InvalidSignatureException {
        Map<String, List<String>> signed = new HashMap<>();
        SIGNED_HEADERS.forEach(name -> signed.put(name, List.of(Objects.requireNonNullElse(headers.apply(name), ""))));
        String text = new String(body, StandardCharsets.UTF_8);
        try {
            key.verify(text, HttpHeaders.of(signed, (_, _) -> true));
        } catch (WebhookVerificationException invalid) {
            throw new InvalidSignatureException(invalid);
        }
        return Json.MAPPER.readTree(text);
    }
}

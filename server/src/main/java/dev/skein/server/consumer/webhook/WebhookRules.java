package dev.skein.server.consumer.webhook;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.server.config.SigningKey;
import dev.skein.server.config.allow.AllowList;
import dev.skein.server.config.allow.Destination;
import java.time.Duration;
import java.util.List;

/** The defaults and limits of a webhook's settings. Stateless. */
public final class WebhookRules {
    private static final int BATCH_MESSAGES_DEFAULT = 100;
    private static final int BATCH_MESSAGES_MAX = 1_000;
    private static final int TIMEOUT_MILLIS_DEFAULT = 15_000;
    private static final int TIMEOUT_MILLIS_MIN = 100;
    private static final int TIMEOUT_MILLIS_MAX = 120_000;
    private static final int CONCURRENCY_DEFAULT = 4;
    private static final int CONCURRENCY_MAX = 64;
    private static final Duration SECRET_OVERLAP = Duration.ofHours(24);

    private WebhookRules() {}

    /**
     * Validates requested settings, and fills in the defaults and a missing secret.
     *
     * @param allow this node's {@code node.webhooks.allow}
     * @throws IllegalArgumentException with {@code webhook.field: value (expected: ...)}
     */
    public static WebhookSpec accept(WebhookSpec requested, List<String> allow) {
        checkUrl(requested.getUrl(), allow);
        return WebhookSpec.newBuilder()
                .setSecret(SigningKey.generateSecret())
                .setBatchMessagesMax(BATCH_MESSAGES_DEFAULT)
                .setTimeoutMs(TIMEOUT_MILLIS_DEFAULT)
                .setConcurrency(CONCURRENCY_DEFAULT)
                .mergeFrom(settings(requested).build())
                .build();
    }

    /**
     * Validates the settings that an update names, and leaves the others unset. A secret comes with the time until
     * which the one that it replaces still signs requests.
     *
     * @throws IllegalArgumentException with {@code webhook.field: value (expected: ...)}
     */
    public static WebhookSpec acceptChange(WebhookSpec requested, List<String> allow, long nowMillis) {
        if (!requested.getUrl().isEmpty()) {
            checkUrl(requested.getUrl(), allow);
        }
        return settings(requested)
                .setPreviousSecretExpiresMs(requested.getSecret().isEmpty() ? 0 : nowMillis + SECRET_OVERLAP.toMillis())
                .build();
    }

    /** The settings without the secrets. */
    public static WebhookSpec redacted(WebhookSpec spec) {
        return spec.toBuilder().clearSecret().clearPreviousSecret().build();
    }

    private static void checkUrl(String url, List<String> allow) {
        Destination destination = Destination.parse(url);
        Checks.check(
                AllowList.of(allow).allows(destination),
                "webhook.url",
                destination,
                "a URL that matches node.webhooks.allow in the node's configuration"
                        + (allow.isEmpty() ? ", which is empty" : ""));
    }

    /** Only the fields that a client may set. */
    private static WebhookSpec.Builder settings(WebhookSpec requested) {
        if (!requested.getSecret().isEmpty()) {
            SigningKey.parse(requested.getSecret());
        }
        return WebhookSpec.newBuilder()
                .setUrl(requested.getUrl())
                .setSecret(requested.getSecret())
                .setBatchMessagesMax(
                        unsetOrWithin("batch_messages_max", requested.getBatchMessagesMax(), 1, BATCH_MESSAGES_MAX))
                .setTimeoutMs(
                        unsetOrWithin("timeout_ms", requested.getTimeoutMs(), TIMEOUT_MILLIS_MIN, TIMEOUT_MILLIS_MAX))
                .setConcurrency(unsetOrWithin("concurrency", requested.getConcurrency(), 1, CONCURRENCY_MAX));
    }

    private static int unsetOrWithin(String field, int value, int min, int max) {
        Checks.check(
                value == 0 || (value >= min && value <= max),
                "webhook." + field,
                Integer.toUnsignedString(value),
                min + " to " + max);
        return value;
    }
}

package dev.skein.server.webhook;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.server.webhook.allow.AllowList;
import dev.skein.server.webhook.allow.Destination;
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

    private WebhookRules() {}

    /**
     * Validates requested settings, and fills in the defaults and a missing secret.
     *
     * @param allow this node's {@code node.webhooks.allow}
     * @throws IllegalArgumentException with {@code webhook.field: value (expected: ...)}
     */
    public static WebhookSpec accept(WebhookSpec requested, List<String> allow) {
        Destination destination = Destination.parse(requested.getUrl());
        Checks.check(
                AllowList.of(allow).allows(destination),
                "webhook.url",
                destination,
                "a URL that matches node.webhooks.allow in the node's configuration"
                        + (allow.isEmpty() ? ", which is empty" : ""));
        String secret = requested.getSecret().isEmpty() ? SigningKey.generateSecret() : requested.getSecret();
        SigningKey.parse(secret);
        return WebhookSpec.newBuilder()
                .setUrl(requested.getUrl())
                .setSecret(secret)
                .setBatchMessagesMax(within(
                        "batch_messages_max",
                        requested.getBatchMessagesMax(),
                        BATCH_MESSAGES_DEFAULT,
                        1,
                        BATCH_MESSAGES_MAX))
                .setTimeoutMs(within(
                        "timeout_ms",
                        requested.getTimeoutMs(),
                        TIMEOUT_MILLIS_DEFAULT,
                        TIMEOUT_MILLIS_MIN,
                        TIMEOUT_MILLIS_MAX))
                .setConcurrency(
                        within("concurrency", requested.getConcurrency(), CONCURRENCY_DEFAULT, 1, CONCURRENCY_MAX))
                .build();
    }

    /** The settings without the secret. */
    public static WebhookSpec redacted(WebhookSpec spec) {
        return spec.toBuilder().clearSecret().build();
    }

    private static int within(String field, int requested, int fallback, int min, int max) {
        int value = requested == 0 ? fallback : requested;
        Checks.check(
                value >= min && value <= max, "webhook." + field, Integer.toUnsignedString(value), min + " to " + max);
        return value;
    }
}

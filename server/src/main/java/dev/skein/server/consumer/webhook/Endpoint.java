package dev.skein.server.consumer.webhook;

import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.WebhookSpec;
import dev.skein.server.config.SigningKey;
import dev.skein.server.config.allow.AllowList;
import dev.skein.server.config.allow.Destination;
import dev.skein.server.runtime.TraceParents;
import dev.skein.server.runtime.outbound.BackendClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Signs batches and sends them to one webhook's URL. Every request passes the allow-list here. Immutable. */
final class Endpoint {
    /** The body is not used. It is read so that the connection can be kept; a longer one closes the connection. */
    static final int RESPONSE_BYTES_MAX = 64 * 1024;

    private final Destination destination;
    private final SigningKey key;
    private final @Nullable SigningKey previousKey;
    private final long previousKeyExpiresMillis;
    private final Duration timeout;
    private final AllowList allowList;
    private final Http http;
    private final TimeSource time;

    /** {@link BackendClient#post}. */
    interface Http extends Function<BackendClient.Request, CompletableFuture<BackendClient.Result>> {}

    Endpoint(WebhookSpec spec, AllowList allowList, Http http, TimeSource time) {
        this.destination = Destination.parse(spec.getUrl());
        this.key = SigningKey.parse(spec.getSecret());
        this.previousKey = spec.getPreviousSecret().isEmpty() ? null : SigningKey.parse(spec.getPreviousSecret());
        this.previousKeyExpiresMillis = spec.getPreviousSecretExpiresMs();
        this.timeout = Duration.ofMillis(spec.getTimeoutMs());
        this.allowList = allowList;
        this.http = http;
        this.time = time;
    }

    /** Completes within the timeout, and never exceptionally. */
    CompletableFuture<Outcome> send(Batch batch) {
        if (!allowList.allows(destination)) {
            return CompletableFuture.completedFuture(
                    new Outcome(Outcome.Kind.UNAVAILABLE, "node.webhooks.allow does not match the URL", 0));
        }
        long seconds = time.wallMillis() / 1_000;
        Map<String, String> headers = new HashMap<>(Map.of(
                "Content-Type", "application/json",
                "webhook-id", batch.id(),
                "webhook-timestamp", Long.toString(seconds),
                "webhook-signature", signatures(batch, seconds),
                "skein-delivery-count",
                        Integer.toString(batch.items().get(0).delivery().getDeliveryCount())));
        // A request has one parent. In a batch of several messages, each has its own among its headers.
        if (batch.items().size() == 1) {
            TraceParents.of(batch.items().getFirst().delivery().getMessage().getBody())
                    .ifPresent(value -> headers.put(TraceParents.HEADER, value));
        }
        return http.apply(new BackendClient.Request(
                        destination.uri(), headers, batch.body(), timeout, RESPONSE_BYTES_MAX, true))
                .thenApply(result -> Outcome.of(result, time.wallMillis()));
    }

    /** After a rotation both keys sign for a while, so that the receiver can change its key at any moment. */
    private String signatures(Batch batch, long seconds) {
        String current = key.sign(batch.id(), seconds, batch.body());
        return previousKey == null || time.wallMillis() >= previousKeyExpiresMillis
                ? current
                : current + " " + previousKey.sign(batch.id(), seconds, batch.body());
    }

    @Override
    public String toString() {
        return destination.toString();
    }
}

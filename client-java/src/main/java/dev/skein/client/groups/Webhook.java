package dev.skein.client.groups;

import dev.skein.core.Checks;
import java.time.Duration;
import java.util.Optional;

/**
 * An HTTP endpoint that receives a group's messages in batches, signed as the Standard Webhooks specification says.
 * Zero and empty stand for the server's default, or in an update for the present value.
 *
 * @param url an http or https URL that matches the nodes' allow-list
 * @param secret {@code whsec_} and 24 to 64 bytes in base64; the server generates one by default
 * @param batchMessagesMax the most messages in one request; 100 by default
 * @param timeout the time limit of one request; 15 s by default
 * @param concurrency the most requests that each node has in progress; 4 by default
 */
public record Webhook(String url, Optional<String> secret, int batchMessagesMax, Duration timeout, int concurrency) {
    public Webhook {
        Checks.check(batchMessagesMax >= 0, "batchMessagesMax", batchMessagesMax, "0 or more");
        GroupSpec.checkDuration("timeout", timeout);
        Checks.check(concurrency >= 0, "concurrency", concurrency, "0 or more");
    }

    public static Webhook to(String url) {
        return new Webhook(url, Optional.empty(), 0, Duration.ZERO, 0);
    }

    public Webhook withSecret(String key) {
        return new Webhook(url, Optional.of(key), batchMessagesMax, timeout, concurrency);
    }

    public Webhook withBatchMessagesMax(int messages) {
        return new Webhook(url, secret, messages, timeout, concurrency);
    }

    public Webhook withTimeout(Duration duration) {
        return new Webhook(url, secret, batchMessagesMax, duration, concurrency);
    }

    public Webhook withConcurrency(int requests) {
        return new Webhook(url, secret, batchMessagesMax, timeout, requests);
    }

    /** Leaves out the secret. */
    @Override
    public String toString() {
        return "Webhook[url=" + url + ", batchMessagesMax=" + batchMessagesMax + ", timeout=" + timeout
                + ", concurrency=" + concurrency + "]";
    }
}

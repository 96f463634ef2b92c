package dev.skein.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where this node may send webhooks.
 *
 * @param allow URL prefixes; empty: no destination is allowed
 * @param trust the certificate authorities of the destinations; empty: those that Java trusts
 * @param concurrency requests in flight, all webhooks together
 */
public record WebhookConfig(List<String> allow, Optional<Path> trust, int concurrency) {

    private static final int ALLOW_MAX = 256;

    static WebhookConfig read(Section section) {
        List<String> allow = section.texts(Options.WEBHOOK_ALLOW);
        if (allow.size() > ALLOW_MAX) {
            section.refuse(Options.WEBHOOK_ALLOW, allow.size() + " entries", "at most " + ALLOW_MAX);
        }
        return new WebhookConfig(
                List.copyOf(allow), section.find(Options.WEBHOOK_TRUST), section.integer(Options.WEBHOOK_CONCURRENCY));
    }
}

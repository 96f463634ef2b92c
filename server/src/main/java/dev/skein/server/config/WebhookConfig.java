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
public record WebhookConfig(List<String> allow, Optional<Path> trust, int concurrency) {}

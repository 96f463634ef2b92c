package dev.skein.cli.groups;

import dev.skein.client.groups.Webhook;
import dev.skein.core.Checks;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of a webhook. */
final class WebhookOptions {
    private static final int SECRET_BYTES_MAX = 1_024;

    @Option(
            names = "--webhook",
            paramLabel = "URL",
            description = "POST the messages here. The URL must match node.webhooks.allow.")
    private @Nullable String url;

    @Option(
            names = "--webhook-secret-file",
            paramLabel = "FILE",
            description = "The signing secret, whsec_... A new group gets a generated one by default.")
    private @Nullable Path secretFile;

    @Option(names = "--webhook-batch", paramLabel = "N", description = "The most messages in a request. Initially 100.")
    private @Nullable Integer batch;

    @Option(
            names = "--webhook-timeout",
            paramLabel = "DURATION",
            description = "The time limit of a request. Initially 15s.")
    private @Nullable String timeout;

    @Option(
            names = "--webhook-concurrency",
            paramLabel = "N",
            description = "The most requests in progress per node. Initially 4.")
    private @Nullable Integer concurrency;

    boolean isGiven() {
        return Stream.of(url, secretFile, batch, timeout, concurrency).anyMatch(Objects::nonNull);
    }

    boolean hasUrl() {
        return url != null;
    }

    Webhook webhook() {
        return new Webhook(
                Objects.requireNonNullElse(url, ""),
                Optional.ofNullable(secretFile).map(WebhookOptions::readSecret),
                GroupOptions.positive("--webhook-batch", batch),
                GroupOptions.duration("--webhook-timeout", timeout),
                GroupOptions.positive("--webhook-concurrency", concurrency));
    }

    private static String readSecret(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            String secret = new String(in.readNBytes(SECRET_BYTES_MAX), StandardCharsets.UTF_8).strip();
            Checks.check(!secret.isEmpty(), "--webhook-secret-file", file, "a file that is not empty");
            return secret;
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    Checks.text("--webhook-secret-file", file, "a readable file"), unreadable);
        }
    }
}

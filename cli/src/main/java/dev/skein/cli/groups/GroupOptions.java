package dev.skein.cli.groups;

import dev.skein.client.groups.GroupSpec;
import dev.skein.core.Checks;
import dev.skein.core.text.Durations;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The settings of a new group. */
final class GroupOptions {
    @Option(
            names = "--channels",
            paramLabel = "PATTERN",
            required = true,
            description = "namespace:name, namespace:prefix* or namespace:*.")
    private String channels = "";

    @Option(names = "--unordered", description = "Give a channel's messages to several workers at once.")
    private boolean unordered;

    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            description = "How long a worker may hold a message without an extension. Default: 30s.")
    private @Nullable String lease;

    @Option(
            names = "--dead-letter",
            paramLabel = "CHANNEL",
            description = "Where a message goes after its last attempt. Default: it is retried for ever.")
    private @Nullable String deadLetter;

    @Option(
            names = "--attempts-max",
            paramLabel = "N",
            description = "Deliveries before a message becomes a dead letter. Default: 5, or 20 for a webhook.")
    private @Nullable Integer attempts;

    @Option(
            names = "--backoff-min",
            paramLabel = "DURATION",
            description = "The delay after the first failure; it then doubles. Default: 1s.")
    private @Nullable String backoffMin;

    @Option(
            names = "--backoff-max",
            paramLabel = "DURATION",
            description = "The longest delay. Default: 1m, or 1h for a webhook.")
    private @Nullable String backoffMax;

    @Mixin
    private WebhookOptions webhook = new WebhookOptions();

    GroupSpec spec(String name) {
        Checks.check(attempts == null || deadLetter != null, "--attempts-max", "given without --dead-letter", "both");
        Checks.check(
                !webhook.isGiven() || webhook.hasUrl(), "--webhook", "not given", "a URL with --webhook-* options");
        return new GroupSpec(
                name,
                channels,
                !unordered,
                duration("--lease", lease),
                positive("--attempts-max", attempts),
                duration("--backoff-min", backoffMin),
                duration("--backoff-max", backoffMax),
                Optional.ofNullable(deadLetter),
                webhook.isGiven() ? Optional.of(webhook.webhook()) : Optional.empty());
    }

    /** Zero stands for an option that was not given, so it cannot be given. */
    static Duration duration(String option, @Nullable String text) {
        if (text == null) {
            return Duration.ZERO;
        }
        Duration value = Durations.parse(option, text);
        Checks.check(!value.isZero() && value.compareTo(Duration.ofDays(1)) <= 0, option, text, "1ms to 1d");
        return value;
    }

    static int positive(String option, @Nullable Integer value) {
        if (value == null) {
            return 0;
        }
        Checks.check(value >= 1, option, value, "1 or more");
        return value;
    }
}

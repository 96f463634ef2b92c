package dev.skein.cli.groups;

import dev.skein.client.groups.GroupSpec;
import dev.skein.client.groups.GroupUpdate;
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

    @Mixin
    private DeliveryOptions delivery = new DeliveryOptions();

    @Mixin
    private WebhookOptions webhook = new WebhookOptions();

    GroupSpec spec(String name) {
        GroupUpdate given = delivery.given();
        Checks.check(
                given.attemptsMax() == 0 || given.deadLetterChannel().isPresent(),
                "--attempts-max",
                "given without --dead-letter",
                "both");
        Checks.check(
                !webhook.isGiven() || webhook.hasUrl(), "--webhook", "not given", "a URL with --webhook-* options");
        return new GroupSpec(
                name,
                channels,
                !unordered,
                given.lease(),
                given.attemptsMax(),
                given.backoffMin(),
                given.backoffMax(),
                given.deadLetterChannel(),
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

package dev.skein.cli.groups;

import dev.skein.client.groups.GroupUpdate;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The settings of leases and retries, for a new group or an update. */
final class DeliveryOptions {
    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            description = "How long a worker may hold a message without an extension. Initially 30s.")
    private @Nullable String lease;

    @Option(
            names = "--dead-letter",
            paramLabel = "CHANNEL",
            description = "Where a message goes after its last attempt. Initially it is retried for ever.")
    private @Nullable String deadLetter;

    @Option(
            names = "--attempts-max",
            paramLabel = "N",
            description = "Deliveries before a message becomes a dead letter. Initially 5, or 20 for a webhook.")
    private @Nullable Integer attempts;

    @Option(
            names = "--backoff-min",
            paramLabel = "DURATION",
            description = "The delay after the first failure; it then doubles. Initially 1s.")
    private @Nullable String backoffMin;

    @Option(
            names = "--backoff-max",
            paramLabel = "DURATION",
            description = "The longest delay. Initially 1m, or 1h for a webhook.")
    private @Nullable String backoffMax;

    GroupUpdate given() {

        return new GroupUpdate(
                GroupOptions.duration("--lease", lease),
                GroupOptions.positive("--attempts-max", attempts),
                GroupOptions.duration("--backoff-min", backoffMin),
                GroupOptions.duration("--backoff-max", backoffMax),
                Optional.ofNullable(deadLetter),
                Optional.empty());
    }
}

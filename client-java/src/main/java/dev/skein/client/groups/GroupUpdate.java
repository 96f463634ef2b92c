package dev.skein.client.groups;

import dev.skein.core.Checks;
import java.time.Duration;
import java.util.Optional;

/**
 * New values for some settings of a {@link GroupSpec}. Each {@code with} method returns a changed copy. Zero and an
 * empty optional keep the present value.
 *
 * @param lease a connected worker keeps a longer lease until it joins again
 * @param attemptsMax needs a dead-letter channel, present or new
 * @param backoffMin the delay after the first failure
 * @param backoffMax the longest delay
 * @param deadLetterChannel an empty string removes the channel, and the limit of attempts with it
 * @param webhook only for a group that was created with one
 */
public record GroupUpdate(
        Duration lease,
        int attemptsMax,
        Duration backoffMin,
        Duration backoffMax,
        Optional<String> deadLetterChannel,
        Optional<Webhook> webhook) {
    public GroupUpdate {
        GroupSpec.checkDuration("lease", lease);
        GroupSpec.checkDuration("backoffMin", backoffMin);
        GroupSpec.checkDuration("backoffMax", backoffMax);
        Checks.check(attemptsMax >= 0, "attemptsMax", attemptsMax, "0 or more");
    }

    /** An update that changes nothing. */
    public static GroupUpdate none() {
        return new GroupUpdate(Duration.ZERO, 0, Duration.ZERO, Duration.ZERO, Optional.empty(), Optional.empty());
    }

    public GroupUpdate withLease(Duration duration) {
        return new GroupUpdate(duration, attemptsMax, backoffMin, backoffMax, deadLetterChannel, webhook);
    }

    public GroupUpdate withAttemptsMax(int attempts) {
        return new GroupUpdate(lease, attempts, backoffMin, backoffMax, deadLetterChannel, webhook);
    }

    public GroupUpdate withBackoff(Duration min, Duration max) {
        return new GroupUpdate(lease, attemptsMax, min, max, deadLetterChannel, webhook);
    }

    public GroupUpdate withDeadLetterChannel(String channel) {
        return new GroupUpdate(lease, attemptsMax, backoffMin, backoffMax, Optional.of(channel), webhook);
    }

    /** Messages are then delivered until they are acknowledged. */
    public GroupUpdate withoutDeadLetters() {
        return withDeadLetterChannel("");
    }

    public GroupUpdate withWebhook(Webhook change) {
        return new GroupUpdate(lease, attemptsMax, backoffMin, backoffMax, deadLetterChannel, Optional.of(change));
    }
}

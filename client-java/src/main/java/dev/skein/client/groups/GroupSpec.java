package dev.skein.client.groups;

import dev.skein.core.Checks;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of a consumer group. Each {@code with} method returns a changed copy. Zero stands for the server's
 * default; in a result, the defaults are filled in. The server checks the ranges.
 *
 * @param name 1 to 64 ASCII letters, digits, {@code .}, {@code _} and {@code -}
 * @param channels {@code namespace:name}, {@code namespace:prefix*} or {@code namespace:*}
 * @param ordered whether a channel's messages go to one worker at a time, in order
 * @param lease how long a worker may hold a message without an extension; 30 s by default
 * @param attemptsMax deliveries before a message becomes a dead letter; 5 by default, or 20 for a webhook. Without a
 *     dead-letter channel it is 0, and a message is delivered until it is acknowledged
 * @param backoffMin the delay after the first failure, which doubles with each further one; 1 s by default
 * @param backoffMax the longest such delay; 1 minute by default, or 1 hour for a webhook
 * @param deadLetterChannel where messages go after their last attempt; {@code channels} must not match it
 * @param webhook if present, the cluster consumes the group, and no worker can join
 */
public record GroupSpec(
        String name,
        String channels,
        boolean ordered,
        Duration lease,
        int attemptsMax,
        Duration backoffMin,
        Duration backoffMax,
        Optional<String> deadLetterChannel,
        Optional<Webhook> webhook) {
    public GroupSpec {
        checkDuration("lease", lease);
        checkDuration("backoffMin", backoffMin);
        checkDuration("backoffMax", backoffMax);
        Checks.check(attemptsMax >= 0, "attemptsMax", attemptsMax, "0 or more");
    }

    /** An ordered group with the default settings. */
    public static GroupSpec of(String name, String channels) {
        Duration unset = Duration.ZERO;
        return new GroupSpec(name, channels, true, unset, 0, unset, unset, Optional.empty(), Optional.empty());
    }

    /** As a work queue: messages of one channel go to several workers at once, and a failing one blocks no other. */
    public GroupSpec unordered() {
        return new GroupSpec(
                name, channels, false, lease, attemptsMax, backoffMin, backoffMax, deadLetterChannel, webhook);
    }

    public GroupSpec withLease(Duration duration) {
        return new GroupSpec(
                name, channels, ordered, duration, attemptsMax, backoffMin, backoffMax, deadLetterChannel, webhook);
    }

    public GroupSpec withBackoff(Duration min, Duration max) {
        return new GroupSpec(name, channels, ordered, lease, attemptsMax, min, max, deadLetterChannel, webhook);
    }

    /** A message goes to this channel after that many attempts; 0 stands for the default number. */
    public GroupSpec withDeadLetters(String channel, int attempts) {
        return new GroupSpec(
                name, channels, ordered, lease, attempts, backoffMin, backoffMax, Optional.of(channel), webhook);
    }

    public GroupSpec withWebhook(Webhook endpoint) {
        Optional<Webhook> present = Optional.of(endpoint);
        return new GroupSpec(
                name, channels, ordered, lease, attemptsMax, backoffMin, backoffMax, deadLetterChannel, present);
    }

    /** Refuses what the protocol's 32-bit milliseconds would turn into another value. */
    static void checkDuration(String name, Duration value) {
        boolean valid = value.isZero()
                || (value.compareTo(Duration.ofMillis(1)) >= 0 && value.compareTo(Duration.ofDays(1)) <= 0);
        Checks.check(valid, name, value, "1 ms to 1 day, or 0 for the default");
    }
}

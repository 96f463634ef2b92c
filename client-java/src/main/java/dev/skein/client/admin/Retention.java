package dev.skein.client.admin;

import java.time.Duration;

/**
 * How long messages are kept. Zero means unlimited.
 *
 * @param age age in log time
 * @param bytesPerChannel bytes of message bodies per channel
 * @param messagesPerChannel messages per channel
 * @param forgetChannelsAfter how long after its last message a channel that retains nothing is forgotten. New and
 *     forgotten channels then start above every serial that their shard has forgotten, not at 1.
 * @param latestPerKey whether a message with a key replaces the earlier one with that key in its channel.
 */
public record Retention(
        Duration age,
        long bytesPerChannel,
        long messagesPerChannel,
        Duration forgetChannelsAfter,
        boolean latestPerKey) {

    /** Everything is kept. */
    public static Retention unlimited() {
        return new Retention(Duration.ZERO, 0, 0, Duration.ZERO, false);
    }

    /** The same limits, and only the latest message of each key and channel. */
    public Retention withLatestPerKey() {
        return new Retention(age, bytesPerChannel, messagesPerChannel, forgetChannelsAfter, true);
    }

    /** A copy that says how long messages are kept. */
    public Retention withAge(Duration age) {
        return new Retention(age, bytesPerChannel, messagesPerChannel, forgetChannelsAfter, latestPerKey);
    }

    /** A copy with this size limit of a channel. */
    public Retention withBytesPerChannel(long bytesPerChannel) {
        return new Retention(age, bytesPerChannel, messagesPerChannel, forgetChannelsAfter, latestPerKey);
    }

    /** A copy that says how many messages a channel keeps. */
    public Retention withMessagesPerChannel(long messagesPerChannel) {
        return new Retention(age, bytesPerChannel, messagesPerChannel, forgetChannelsAfter, latestPerKey);
    }

    /** A copy with this idle time after which an empty channel is deleted. */
    public Retention withForgetChannelsAfter(Duration forgetChannelsAfter) {
        return new Retention(age, bytesPerChannel, messagesPerChannel, forgetChannelsAfter, latestPerKey);
    }
}

package dev.skein.client.admin;

import java.time.Duration;

/**
 * How long messages are kept. Zero means unlimited.
 *
 * @param age age in log time
 * @param bytesPerChannel bytes of message bodies per channel
 * @param messagesPerChannel messages per channel
 * @param forgetChannelsAfter how long after its last message a channel that retains nothing is forgotten. New and
 *     forgotten channels then start above every serial that their shard has forgotten, not at 1. Needs feature level 2
 */
public record Retention(Duration age, long bytesPerChannel, long messagesPerChannel, Duration forgetChannelsAfter) {

    /** Channels are never forgotten. */
    public Retention(Duration age, long bytesPerChannel, long messagesPerChannel) {
        this(age, bytesPerChannel, messagesPerChannel, Duration.ZERO);
    }

    /** Everything is kept. */
    public static Retention unlimited() {
        return new Retention(Duration.ZERO, 0, 0);
    }
}

package dev.skein.client.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Changes single settings of a {@link Retention}. Empty ones keep their value.
 *
 * @param age how long messages are kept; zero: unlimited
 * @param bytesPerChannel 0: unlimited
 * @param messagesPerChannel 0: unlimited
 * @param forgetChannelsAfter zero: never
 * @param latestPerKey whether a message replaces the earlier one with its key
 */
public record RetentionChange(
        Optional<Duration> age,
        OptionalLong bytesPerChannel,
        OptionalLong messagesPerChannel,
        Optional<Duration> forgetChannelsAfter,
        Optional<Boolean> latestPerKey) {

    /** No change yet. */
    public static RetentionChange none() {
        return new RetentionChange(
                Optional.empty(), OptionalLong.empty(), OptionalLong.empty(), Optional.empty(), Optional.empty());
    }

    /** Sets the age limit. */
    public RetentionChange withAge(Duration age) {
        return new RetentionChange(
                Optional.of(age), bytesPerChannel, messagesPerChannel, forgetChannelsAfter, latestPerKey);
    }

    /** Sets the size limit. */
    public RetentionChange withBytesPerChannel(long bytesPerChannel) {
        return new RetentionChange(
                age, OptionalLong.of(bytesPerChannel), messagesPerChannel, forgetChannelsAfter, latestPerKey);
    }

    /** Sets the count limit. */
    public RetentionChange withMessagesPerChannel(long messagesPerChannel) {
        return new RetentionChange(
                age, bytesPerChannel, OptionalLong.of(messagesPerChannel), forgetChannelsAfter, latestPerKey);
    }

    /** Sets the idle time after which an empty channel is forgotten. */
    public RetentionChange withForgetChannelsAfter(Duration forgetChannelsAfter) {
        return new RetentionChange(
                age, bytesPerChannel, messagesPerChannel, Optional.of(forgetChannelsAfter), latestPerKey);
    }

    /** Switches retention by key on or off. */
    public RetentionChange withLatestPerKey(boolean latestPerKey) {
        return new RetentionChange(
                age, bytesPerChannel, messagesPerChannel, forgetChannelsAfter, Optional.of(latestPerKey));
    }
}

package dev.skein.client;

import java.util.Optional;

/**
 * What a user has not read in one channel.
 *
 * @param read the read marker; 0: none
 * @param count readable messages after it; changes and the user's own messages do not count
 * @param more counting stopped early: at 1,000, or at 100 in a call with more than 100 channels
 * @param position the end of the channel when it was counted
 * @param error why the channel was not counted, such as a missing permission; the numbers are then 0
 */
public record Unread(
        String channel, long read, int count, boolean more, Position position, Optional<SkeinException> error) {}

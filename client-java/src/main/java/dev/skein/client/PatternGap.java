package dev.skein.client;

import java.util.Optional;

/**
 * Messages that were removed before a pattern subscription or a consumer group reached them.
 *
 * @param shard the shard that held them
 * @param cause why they were removed
 * @param messages how many. If the channels are unknown, this may include messages that did not match, and is 0 if the
 *     number is unknown too
 * @param range the channel and serials; empty if the shard no longer knows them
 */
public record PatternGap(int shard, GapCause cause, long messages, Optional<Gap> range) {}

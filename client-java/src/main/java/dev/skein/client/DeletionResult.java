package dev.skein.client;

import java.util.OptionalLong;

/**
 * What a deletion removed, or would remove.
 *
 * @param channel the full name
 * @param epoch the channel's epoch
 * @param firstSerial the first selected serial
 * @param lastSerial the last selected serial; {@code firstSerial - 1} if none is selected
 * @param messages how many messages the range still held; may be 0 if the request had to be retried
 * @param noticeSerial the serial of the notice; empty without one, and in a preview
 * @param shard the channel's shard
 * @param index the Raft index of the deletion in that shard; 0 in a preview
 */
public record DeletionResult(
        String channel,
        long epoch,
        long firstSerial,
        long lastSerial,
        long messages,
        OptionalLong noticeSerial,
        int shard,
        long index) {}

package dev.skein.client;

import java.util.OptionalLong;

/**
 * What a deletion removed, or would remove.
 *
 * @param channel the full name
 * @param epoch the channel's epoch
 * @param firstSerial the first selected serial that retention had not removed
 * @param lastSerial the last selected serial; both are 0 if there is none
 * @param messages how many messages the range still held
 * @param noticeSerial the serial of the notice; empty without one, and in a preview
 */
public record DeletionResult(
        String channel, long epoch, long firstSerial, long lastSerial, long messages, OptionalLong noticeSerial) {}

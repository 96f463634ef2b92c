package dev.skein.replication;

/**
 * A channel in a listing.
 *
 * @param bytes of the bodies of its retained messages, including hidden ones that are not trimmed yet
 */
public record ListedChannel(long firstSerial, long lastSerial, long bytes) {}

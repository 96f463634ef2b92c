package dev.skein.replication;

/**
 * What a replica has applied.
 *
 * @param storedBytes of the retained messages
 * @param messages all that the shard has ever stored
 */
public record ShardUsage(long appliedIndex, long storedBytes, long messages) {}

package dev.skein.replication.group;

import dev.skein.replication.CatchUpRate;
import dev.skein.replication.shard.snapshot.IndexFiles;

/**
 * What a snapshot transfer needs besides the snapshot's own directory.
 *
 * @param files the message index that belongs to the snapshots
 * @param rate limits copying it from another replica
 */
public record SnapshotParts(IndexFiles files, CatchUpRate rate) {}

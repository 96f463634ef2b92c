/**
 * JRaft behind this module's interfaces: {@link dev.skein.replication.jraft.adapter.JRaftShardLog} is a
 * {@code ShardLog} over one JRaft node, and {@code CheckedSnapshotStorage} keeps and copies its snapshots.
 *
 * <p>JRaft's steps call in here, on threads that all groups share: closures catch everything and only enqueue; the
 * state machine adapter is called by one thread at a time.
 */
@NullMarked
package dev.skein.replication.jraft.adapter;

import org.jspecify.annotations.NullMarked;

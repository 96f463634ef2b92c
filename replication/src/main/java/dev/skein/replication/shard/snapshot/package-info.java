/**
 * A shard's state as snapshot and index files. Start with {@code StateSnapshots}, then {@code SnapshotFile}. The apply
 * thread captures and loads snapshots; a {@code SnapshotTask} is written on another thread.
 */
@NullMarked
package dev.skein.replication.shard.snapshot;

import org.jspecify.annotations.NullMarked;

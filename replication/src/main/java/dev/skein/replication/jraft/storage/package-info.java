/**
 * What JRaft stores, on the node log and in slot files. Start with {@code NodeLogStorage} (entries) and {@code
 * SyncedRaftMetaStorage} (term and vote). Appends run on the node log's writer thread; any thread may read.
 */
@NullMarked
package dev.skein.replication.jraft.storage;

import org.jspecify.annotations.NullMarked;

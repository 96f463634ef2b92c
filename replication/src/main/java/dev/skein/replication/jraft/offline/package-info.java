/**
 * A group's log, snapshot and vote without a running Raft node. {@link dev.skein.replication.jraft.offline.StoredLog}
 * reads them, and {@link dev.skein.replication.jraft.offline.ForcedLog} changes them for a forced recovery. The host
 * thread calls both; they block for the disk.
 */
@NullMarked
package dev.skein.replication.jraft.offline;

import org.jspecify.annotations.NullMarked;

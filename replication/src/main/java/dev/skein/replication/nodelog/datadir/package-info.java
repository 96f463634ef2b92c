/**
 * A node's data directory: its lock and identity, small durable files, reserved space and injected disk faults. Start
 * with {@code NodeStorage}. There are no threads here; calls block on the disk.
 */
@NullMarked
package dev.skein.replication.nodelog.datadir;

import org.jspecify.annotations.NullMarked;

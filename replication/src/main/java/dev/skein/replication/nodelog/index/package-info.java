/**
 * Where each group's records are in the segments. Start with {@code LogIndex}; {@code Replay} rebuilds the index from
 * the segments. After recovery only {@code nodelog-writer} changes it, and any thread may read.
 */
@NullMarked
package dev.skein.replication.nodelog.index;

import org.jspecify.annotations.NullMarked;

/**
 * The keys and row encoding of a shard's tables, and the writes of the batch being applied. Start with {@code Keys}.
 * The apply thread owns {@code PendingWrites}, {@code RecentRows} and the current {@code Progress}.
 */
@NullMarked
package dev.skein.replication.shard.row;

import org.jspecify.annotations.NullMarked;

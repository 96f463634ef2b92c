/**
 * Finds a channel's messages from feature level 7 on. Apply writes one {@link
 * dev.skein.replication.shard.index.PostingRow} per entry, in log order. An {@link
 * dev.skein.replication.shard.index.Indexer} sorts those postings by channel into immutable segments, off the apply
 * thread. Segments are local to a replica and can be rebuilt from the rows, so they never affect a result. Start with
 * {@link dev.skein.replication.shard.index.PostingSearch}.
 */
@NullMarked
package dev.skein.replication.shard.index;

import org.jspecify.annotations.NullMarked;

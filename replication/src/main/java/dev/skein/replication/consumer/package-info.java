/**
 * The consumer groups of one shard, as the server sees them. Start at {@link
 * dev.skein.replication.consumer.ShardGroups}. The shard's leader leases messages to workers; see {@code
 * dev.skein.replication.dispatch}.
 */
@NullMarked
package dev.skein.replication.consumer;

import org.jspecify.annotations.NullMarked;

/**
 * Serves the workers of consumer groups, on any node. Start at {@link dev.skein.server.consumer.ConsumerGroups}. A
 * {@link dev.skein.server.consumer.Worker} is owned by one loop. It attaches to the leader of every shard of its group,
 * shares its credit among them, and translates between delivery ids and leases. It keeps no progress: that is in the
 * shards.
 */
@NullMarked
package dev.skein.server.consumer;

import org.jspecify.annotations.NullMarked;

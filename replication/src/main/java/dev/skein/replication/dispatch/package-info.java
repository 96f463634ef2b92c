/**
 * Dispatches a shard's messages to the workers of consumer groups. It runs on the shard's leader.
 *
 * <p>{@link dev.skein.replication.dispatch.ShardDispatch} owns all state of this package for one shard, and runs on one
 * thread of a shared pool at a time. It keeps a {@code Dispatcher} for each group; start reading there. Progress and
 * failures are replicated. Leases are not, so they end with the leadership.
 */
@NullMarked
package dev.skein.replication.dispatch;

import org.jspecify.annotations.NullMarked;

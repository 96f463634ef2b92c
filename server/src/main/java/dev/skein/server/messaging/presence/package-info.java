/**
 * Who of this node's clients is present, and telling the shards' leaders. Start with {@link dev.skein.server.messaging.presence.PresenceDesk}.
 *
 * <p>Threads: what a {@code ShardDesk} knows belongs to its shard's loop.
 */
@NullMarked
package dev.skein.server.messaging.presence;

import org.jspecify.annotations.NullMarked;

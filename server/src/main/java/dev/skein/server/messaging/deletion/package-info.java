/**
 * Deletes and purges messages for both front ends. {@link dev.skein.server.messaging.deletion.ChannelDeleter} checks a
 * request, {@link dev.skein.server.messaging.deletion.LeaderRemovals} takes it to the shard's leader, and
 * {@link dev.skein.server.messaging.deletion.LocalRemovals} proposes it there. All are thread-safe.
 */
@NullMarked
package dev.skein.server.messaging.deletion;

import org.jspecify.annotations.NullMarked;

/**
 * Rooms and their participants. The rows are replicated state that outlives the messages which changed it. Start at
 * {@link dev.skein.replication.shard.room.RoomTable}, which the apply thread owns. Readers bring a view of their own.
 */
@NullMarked
package dev.skein.replication.shard.room;

import org.jspecify.annotations.NullMarked;

/**
 * Reads of rooms, and users' lists of them. Start at {@link dev.skein.server.messaging.room.RoomReads}. One event loop
 * owns everything that keeps lists current; see {@link dev.skein.server.messaging.room.RoomLists}. Nothing here blocks.
 */
@NullMarked
package dev.skein.server.messaging.room;

import org.jspecify.annotations.NullMarked;

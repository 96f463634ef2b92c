/**
 * The client's side of the Rooms service. Start at {@link dev.skein.client.internal.rooms.RoomRequests}. The client's
 * loop owns the streams.
 */
@NullMarked
package dev.skein.client.internal.rooms;

import org.jspecify.annotations.NullMarked;

/**
 * Rooms with participants, and a user's list of them. Start at {@link dev.skein.client.rooms.Rooms}. Everything here is
 * immutable or thread-safe.
 */
@NullMarked
package dev.skein.client.rooms;

import org.jspecify.annotations.NullMarked;

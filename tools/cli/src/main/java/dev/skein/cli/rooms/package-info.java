/** {@code skein rooms}. Everything runs on the main thread. Start at {@link dev.skein.cli.rooms.RoomsCommand}. */
@NullMarked
package dev.skein.cli.rooms;

import org.jspecify.annotations.NullMarked;

/** Rooms with participants, through the Java client. */
@NullMarked
package dev.skein.systemtests.rooms;

import org.jspecify.annotations.NullMarked;

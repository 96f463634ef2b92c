/**
 * Condenses a channel's reactions, read markers and removals into a few summaries per second. A node does that once for
 * each channel, so a viewer costs the same in a room of any size. Start at {@link
 * dev.skein.server.messaging.summary.Summariser}, which is thread-safe; a cursor belongs to its subscription's loop.
 */
@NullMarked
package dev.skein.server.messaging.summary;

import org.jspecify.annotations.NullMarked;

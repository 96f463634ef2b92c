/**
 * Reads and follows a channel at its nearest replica, on this node or another. Thread-safe; local reads run on the
 * reader threads. Start with {@code Sources}.
 */
@NullMarked
package dev.skein.server.messaging.source;

import org.jspecify.annotations.NullMarked;

/**
 * One channel for a client without an SDK, as server-sent events or by long polling. Owned by the connection's event
 * loop. Start with {@code Feed}.
 */
@NullMarked
package dev.skein.server.gateway.feed;

import org.jspecify.annotations.NullMarked;

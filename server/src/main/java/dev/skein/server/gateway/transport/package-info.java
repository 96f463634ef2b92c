/**
 * The WebSocket and HTTP streaming connections under a session. Owned by the connection's event loop. Start with
 * {@code WebSocketTransport}.
 */
@NullMarked
package dev.skein.server.gateway.transport;

import org.jspecify.annotations.NullMarked;

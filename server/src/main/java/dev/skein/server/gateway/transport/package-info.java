/**
 * The WebSocket, HTTP streaming and long polling under a session. Owned by the session's event loop. Start with
 * {@code WebSocketTransport}.
 */
@NullMarked
package dev.skein.server.gateway.transport;

import org.jspecify.annotations.NullMarked;

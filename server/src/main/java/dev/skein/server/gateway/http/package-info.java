/**
 * HTTP responses, origin checks and request deadlines. Owned by the connection's event loop. Start with
 * {@code Answers}.
 */
@NullMarked
package dev.skein.server.gateway.http;

import org.jspecify.annotations.NullMarked;

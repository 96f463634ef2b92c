/**
 * The requests behind the console's channel and group pages: JSON in, JSON out, without a transport. Start at
 * {@link dev.skein.server.gateway.console.api.ConsoleApi}. Requests begin on the event loop of their connection.
 */
@NullMarked
package dev.skein.server.gateway.console.api;

import org.jspecify.annotations.NullMarked;

/**
 * One client of the Centrifugo protocol, with its commands and subscriptions. Owned by the connection's event loop.
 * Start with {@code EdgeSession}.
 */
@NullMarked
package dev.skein.server.gateway.session;

import org.jspecify.annotations.NullMarked;

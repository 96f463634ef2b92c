/**
 * Asks an application's backend about the gateway's clients, in the format of Centrifugo's HTTP proxy. {@code Hooks}
 * and each {@code Hook} belong to the node and are thread-safe; {@code ClientHooks} is owned by its client's event
 * loop. Start with {@code ClientHooks}.
 */
@NullMarked
package dev.skein.server.gateway.hook;

import org.jspecify.annotations.NullMarked;

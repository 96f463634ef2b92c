/**
 * Unary calls to other nodes. Start with {@code PeerCalls}, which chooses the target, retries and converts errors.
 * Everything here is thread-safe and never blocks.
 */
@NullMarked
package dev.skein.server.peer;

import org.jspecify.annotations.NullMarked;

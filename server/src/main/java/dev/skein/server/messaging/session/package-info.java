/**
 * Counts, sweeps, drains and sheds the client sessions of both front ends. The registry is thread-safe; each session is
 * owned by its event loop. Start with {@code SessionRegistry}.
 */
@NullMarked
package dev.skein.server.messaging.session;

import org.jspecify.annotations.NullMarked;

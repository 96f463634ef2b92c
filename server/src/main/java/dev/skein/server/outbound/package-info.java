/**
 * HTTP requests from a node to an application's backend, for webhooks and the gateway's hooks. Thread-safe. Start with
 * {@code BackendClient}.
 */
@NullMarked
package dev.skein.server.outbound;

import org.jspecify.annotations.NullMarked;

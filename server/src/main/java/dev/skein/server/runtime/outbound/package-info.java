/**
 * A node's HTTP requests, for hooks, webhooks and key sets. The only package that uses AsyncHttpClient. Start with
 * {@code BackendClient}, whose event loop owns the connections.
 */
@NullMarked
package dev.skein.server.runtime.outbound;

import org.jspecify.annotations.NullMarked;

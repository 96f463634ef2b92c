/**
 * The server API for application backends, over HTTP and gRPC. Thread-safe; calls run on event loops. Start with
 * {@code ApiMethods}.
 */
@NullMarked
package dev.skein.server.gateway.api;

import org.jspecify.annotations.NullMarked;

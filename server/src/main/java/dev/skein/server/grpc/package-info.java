/**
 * The gRPC front end: sessions, single-call subscriptions, presence and unary calls. A stream is owned by its event
 * loop. It never imports the gateway. Start with {@code Session}.
 */
@NullMarked
package dev.skein.server.grpc;

import org.jspecify.annotations.NullMarked;

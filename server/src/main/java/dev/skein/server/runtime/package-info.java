/**
 * The threads, gRPC ports and outgoing connections that all parts of a node share. Thread-safe once built. Start with
 * {@code EventLoops}.
 */
@NullMarked
package dev.skein.server.runtime;

import org.jspecify.annotations.NullMarked;

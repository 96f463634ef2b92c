/**
 * Reads and writes session frames as bytes, so that payloads are never re-encoded. No shared state. Start with
 * {@code InboundMarshaller}.
 */
@NullMarked
package dev.skein.server.grpc.wire;

import org.jspecify.annotations.NullMarked;

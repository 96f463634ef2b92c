/**
 * The gRPC streams between nodes: framing, queues, limits, liveness and reconnecting. Start with {@code PeerLink} and
 * {@code OutgoingStream} (the caller's side) and {@code InboundLink} (the callee's). Frames are queued from any thread
 * and written on their connection's event loop; the {@code rpc} package lists the other threads.
 */
@NullMarked
package dev.skein.replication.jraft.stream;

import org.jspecify.annotations.NullMarked;

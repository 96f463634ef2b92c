/**
 * Many WebSocket clients of the gateway, in this process or in a separate one. Each socket belongs to one Netty event
 * loop. Start reading with {@link dev.skein.benchmarks.sockets.EdgeFleet}.
 */
@NullMarked
package dev.skein.benchmarks.sockets;

import org.jspecify.annotations.NullMarked;

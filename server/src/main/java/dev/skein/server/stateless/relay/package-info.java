/** Passes a client's credential from a gateway-only node to a storage node. Immutable. */
@NullMarked
package dev.skein.server.stateless.relay;

import org.jspecify.annotations.NullMarked;

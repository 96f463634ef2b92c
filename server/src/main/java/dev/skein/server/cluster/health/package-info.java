/**
 * Whether this node should have clients: load, clock and isolation checks, readiness, draining and shedding. The checks
 * run on the {@code skein-house} thread. Start with {@code Draining}.
 */
@NullMarked
package dev.skein.server.cluster.health;

import org.jspecify.annotations.NullMarked;

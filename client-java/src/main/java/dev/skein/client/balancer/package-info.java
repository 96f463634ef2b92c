/** Watching and configuring the balancer, which moves replicas between nodes. Start at {@link Balancer}. */
@NullMarked
package dev.skein.client.balancer;

import org.jspecify.annotations.NullMarked;

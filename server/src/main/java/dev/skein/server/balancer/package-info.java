/** The admin service of the balancer. It holds no state. */
@NullMarked
package dev.skein.server.balancer;

import org.jspecify.annotations.NullMarked;

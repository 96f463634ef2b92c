/** The command {@code skein balancer}. */
@NullMarked
package dev.skein.cli.balancer;

import org.jspecify.annotations.NullMarked;

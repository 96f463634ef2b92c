/**
 * The cluster-wide erasure call. It keeps no state: each node tracks its own work.
 */
@NullMarked
package dev.skein.server.erasure;

import org.jspecify.annotations.NullMarked;

/**
 * Nodes that run inside another program's JVM. The calling thread owns a cluster, and each node has its own threads.
 * Start with {@link dev.skein.server.embedded.EmbeddedCluster}.
 */
@NullMarked
package dev.skein.server.embedded;

import org.jspecify.annotations.NullMarked;

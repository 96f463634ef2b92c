/**
 * How a node finds its cluster before anything else starts, and how it remembers it. Start at {@link
 * dev.skein.server.cluster.discovery.ClusterDiscovery}, which runs on the starting thread.
 */
@NullMarked
package dev.skein.server.cluster.discovery;

import org.jspecify.annotations.NullMarked;

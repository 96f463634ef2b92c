/**
 * This node's place in the cluster: how it finds the others, whether it should have clients, and what it reports.
 * Each sub-package names the thread that owns its state.
 */
@NullMarked
package dev.skein.server.cluster;

import org.jspecify.annotations.NullMarked;

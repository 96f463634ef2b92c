/**
 * The commands that run a cluster on this machine: cluster, region, zone, node, router and drill. Each runs on the
 * caller's thread. Start reading with {@link dev.skein.local.command.ClusterMain} and
 * {@link dev.skein.local.command.DrillMain}.
 */
@NullMarked
package dev.skein.local.command;

import org.jspecify.annotations.NullMarked;

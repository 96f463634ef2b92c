/**
 * Collects measurements for the control leader and commits what follows from them: the round trips that Raft's timing
 * uses, and the home region of each shard with an automatic home. The decisions are made in {@code
 * dev.skein.replication.balance.home}. The house thread owns the state. Start at {@link
 * dev.skein.server.cluster.home.HomeLoop}.
 */
@NullMarked
package dev.skein.server.cluster.home;

import org.jspecify.annotations.NullMarked;

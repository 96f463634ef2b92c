/**
 * Decisions that follow from measurements: the home region of each shard, and Raft's timeouts. Nothing here does I/O,
 * reads a clock or starts a thread; the server's {@code HomeLoop} calls it while its node leads the control group.
 *
 * <p>{@link dev.skein.replication.balance.home.NetworkTracker} turns gossip's samples into the {@link
 * dev.skein.replication.balance.home.RoundTrips} of the control state. {@link
 * dev.skein.replication.balance.home.MeasuredTiming} derives timeouts from them, and {@link
 * dev.skein.replication.balance.home.HomeAdvisor} derives home regions from them and from publish counts. A new home is
 * only an input to the planner, which moves the leader and the voters.
 */
@NullMarked
package dev.skein.replication.balance.home;

import org.jspecify.annotations.NullMarked;

/**
 * The balancer's executor. Start reading at {@link dev.skein.replication.balance.Balancer}.
 *
 * <p>Once a second the control leader polls every storage node ({@code Survey}), finds the moves under way
 * ({@code RunningMoves}), and commits as many of the planner's moves as the limit allows ({@code MoveSchedule}). A move
 * is nothing but a new placement: the shard's leader carries it out, and it is under way while the shard's Raft group
 * differs from the placement. A new control leader therefore needs no record of its predecessor's work.
 *
 * <p>The node's {@code balance} thread owns all state; other threads read immutable snapshots.
 */
@NullMarked
package dev.skein.replication.balance;

import org.jspecify.annotations.NullMarked;

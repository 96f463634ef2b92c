/**
 * JRaft's timers, on threads that all groups share: two {@code raft-election-timer} and one {@code
 * raft-heartbeat-timer}. Start with {@code RaftTimers}.
 */
@NullMarked
package dev.skein.replication.jraft.timer;

import org.jspecify.annotations.NullMarked;

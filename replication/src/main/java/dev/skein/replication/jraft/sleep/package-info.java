/**
 * Lets idle groups sleep. A leader sends its next heartbeat only after the response to the last one, so a follower
 * stops the heartbeats by holding that response. To Raft this is a delay in the network, and safety does not depend on
 * anything here. Meanwhile one beat per stream shows that both nodes run, and the timers of both replicas are parked.
 * Beats never confirm reads. Start with {@code LeaderSleep}. Everything is thread-safe and never blocks.
 */
@NullMarked
package dev.skein.replication.jraft.sleep;

import org.jspecify.annotations.NullMarked;

/**
 * What this node does for other nodes that serve clients: takes their publishes for shards it leads
 * ({@link dev.skein.server.messaging.peer.ForwardAdapter}), lets them follow channels it has replicas of
 * ({@link dev.skein.server.messaging.peer.FollowAdapter}), and answers reads and control proposals. Streams own their state under a lock;
 * nothing blocks. Start with {@link dev.skein.server.messaging.peer.NodeCalls}.
 */
@NullMarked
package dev.skein.server.messaging.peer;

import org.jspecify.annotations.NullMarked;

/**
 * Carries {@link dev.skein.replication.consumer.ShardWorker} calls between the node that serves a worker and the node
 * that leads a shard. {@link dev.skein.server.consumer.link.LeaderLinks} is the calling side, and {@link
 * dev.skein.server.consumer.link.LeaseService} the leader's. One stream per pair of nodes carries a group's
 * workers.
 */
@NullMarked
package dev.skein.server.consumer.link;

import org.jspecify.annotations.NullMarked;

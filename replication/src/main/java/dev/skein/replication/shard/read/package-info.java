/**
 * Reads a channel's messages from the Raft log through its index. Start with {@code ChannelReader}. A read runs on its
 * caller's thread, on a view of the store. {@code LogScanner} reads all channels of a pattern in log order.
 */
@NullMarked
package dev.skein.replication.shard.read;

import org.jspecify.annotations.NullMarked;

package dev.skein.replication.shard;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.wire.ChannelKey;

/**
 * Messages that an entry of the present batch has removed.
 *
 * @param afterSlices how many of the batch's new slices came before
 */
record TailGap(ChannelKey channel, HistoryGap gap, RemovalEffect effect, int afterSlices) {}

package dev.skein.replication.shard;

import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.node.v1.RemovalEffect;
import dev.skein.wire.ChannelKey;
import org.jspecify.annotations.Nullable;

/**
 * Messages that an entry of the present batch has removed.
 *
 * @param effect null if only pattern subscriptions and consumer groups are told
 * @param afterSlices how many of the batch's new slices came before
 */
record TailGap(ChannelKey channel, HistoryGap gap, @Nullable RemovalEffect effect, int afterSlices) {}

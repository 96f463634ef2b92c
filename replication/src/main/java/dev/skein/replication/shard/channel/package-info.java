/**
 * Each channel's serials, the index of its messages, and retention. Start with {@code ChannelTable}. The apply thread
 * owns the tables; readers decode their own copies of rows.
 */
@NullMarked
package dev.skein.replication.shard.channel;

import org.jspecify.annotations.NullMarked;

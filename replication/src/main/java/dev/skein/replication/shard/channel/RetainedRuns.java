package dev.skein.replication.shard.channel;

import dev.skein.replication.shard.index.Indexer;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ByteRange;
import dev.skein.wire.ChannelKey;

/** Tells the indexer what retention has left. */
public final class RetainedRuns implements Indexer.Retained {

    @Override
    public boolean thinsLog(Progress progress) {
        return ChannelLimits.thinsLog(progress);
    }

    @Override
    public boolean isNeeded(StoreReader store, ByteRange channel, long firstSerial, long lastSerial) {
        byte[] key = Keys.head(ChannelKey.of(channel));
        ChannelHead head = ChannelHead.read(key, store.get(key), false);
        return head.exists() && head.firstSerial <= lastSerial && !Hole.covers(store, head, firstSerial, lastSerial);
    }
}

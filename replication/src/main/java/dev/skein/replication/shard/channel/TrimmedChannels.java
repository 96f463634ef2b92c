package dev.skein.replication.shard.channel;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/** The channels from which retention took readable messages in one batch of entries. Owned by the apply thread. */
public final class TrimmedChannels {

    private final Set<ChannelHead> heads = new LinkedHashSet<>();
    private long lastShardSerial;

    void add(ChannelHead head, Run run) {
        heads.add(head);
        for (Slice slice : run.slices()) {
            lastShardSerial = Math.max(lastShardSerial, slice.shardSerial() + slice.count() - 1);
        }
    }

    /** The highest shard serial of a trimmed message; 0 if there is none. */
    public long lastShardSerial() {
        return lastShardSerial;
    }

    /** Passes each channel's full name and its last trimmed serial. */
    public void forEach(ObjLongConsumer<String> action) {
        heads.forEach(head -> action.accept(head.channel(), head.firstSerial - 1));
    }

    /** Starts the next batch. */
    public void clear() {
        heads.clear();
        lastShardSerial = 0;
    }
}

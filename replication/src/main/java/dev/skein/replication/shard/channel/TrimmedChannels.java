package dev.skein.replication.shard.channel;

import dev.skein.wire.ChannelKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjLongConsumer;

/** The channels from which retention took readable messages in one batch of entries. Owned by the apply thread. */
public final class TrimmedChannels {

    private final List<ChannelHead> heads = new ArrayList<>();
    private long lastShardSerial;

    public void add(ChannelHead head, long trimmedShardSerial) {
        if (!head.listedAsTrimmed) {
            head.listedAsTrimmed = true;
            heads.add(head);
        }
        lastShardSerial = Math.max(lastShardSerial, trimmedShardSerial);
    }

    /** The highest shard serial of a trimmed message; 0 if there is none. */
    public long lastShardSerial() {
        return lastShardSerial;
    }

    /** Passes each channel's full name and its last trimmed serial. */
    public void forEach(ObjLongConsumer<ChannelKey> action) {
        heads.forEach(head -> action.accept(ChannelKey.of(head.name()), head.firstSerial - 1));
    }

    /** Starts the next batch. */
    public void clear() {
        heads.forEach(head -> head.listedAsTrimmed = false);
        heads.clear();
        lastShardSerial = 0;
    }
}

package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.replication.ShardPosition;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;

/** How far the channels of a pattern were trimmed in one view of the state. It reads their heads once, when asked. */
final class TrimHorizon {

    /** A pattern with more channels in the shard is assumed to have lost messages everywhere. */
    private static final int HEADS_MAX = 1_024;

    private static final long UNKNOWN = -1;

    private final StoreReader view;
    private final Progress progress;
    private final ChannelPattern pattern;
    private long trimmedMillis = UNKNOWN;

    TrimHorizon(StoreReader view, Progress progress, ChannelPattern pattern) {
        this.view = view;
        this.progress = progress;
        this.pattern = pattern;
    }

    /** Whether a matching message after the position may have been trimmed. */
    boolean mayReach(ShardPosition position) {
        if (trimmedMillis == UNKNOWN) {
            trimmedMillis = newestTrimmedMillis();
        }
        // Restored messages are not in the order of their times.
        long since = position.shardSerial() < progress.importedSerial ? 0 : position.timeMillis();
        return trimmedMillis > 0 && trimmedMillis >= since;
    }

    /** No trimmed matching message is newer than this; 0 if none was trimmed. */
    private long newestTrimmedMillis() {
        long newest = progress.serialFloor == 0 ? 0 : Math.max(1, progress.floorTime);
        try (Cursor heads = view.ascending(Keys.heads(pattern.prefix()), Keys.end(Keys.HEADS))) {
            for (int seen = 0; heads.next(); seen++) {
                String channel = Keys.headChannel(heads.key());
                if (!pattern.covers(channel)) {
                    break;
                }
                if (seen == HEADS_MAX) {
                    return Long.MAX_VALUE;
                }
                ChannelHead head = ChannelHead.readWithoutRuns(channel, heads.value());
                newest = Math.max(newest, head.unindexedMillis());
            }
        }
        return newest;
    }
}

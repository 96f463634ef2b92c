package dev.skein.replication.shard.change;

import dev.skein.core.FeatureLevel;
import dev.skein.proto.replication.v1.GoneMessage;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.atomic.LongAdder;

/**
 * Finds the withdrawals, deletions and room changes that a limit by count does not let wait for their time: a channel
 * keeps as many of them as of messages. The leader names them for compaction. It learns of new ones from {@link
 * Keys#OBSOLETE}, and then counts in their channels. An instance belongs to one thread.
 */
public final class SurplusChanges {
    /** So many stay under any limit, for subscribers that are a little behind. */
    static final int KEPT_MIN = 256;

    /** A count reads this many rows. Under a higher limit, only time bounds the changes. */
    static final int LIMIT_MAX = 10_000;

    // The work of one call.

    private static final int QUEUE_ROWS_MAX = 2_048;
    private static final int COUNTED_ROWS_MAX = 8_192;
    private static final int NAMED_MAX = 512;

    /** Channels that may have a surplus, in the order of their turns. */
    private final SequencedSet<String> suspects = new LinkedHashSet<>();

    private byte[] nextKey = Keys.start(Keys.OBSOLETE);

    /** The queue has been read to its end at this index. */
    private long readIndex;

    /** Some of the changes that are over their channel's limit, oldest first in each channel. */
    public List<GoneMessage> find(StoreReader view) {
        Progress progress = Progress.of(view);
        long limit = progress.policy.getRetention().getMessagesPerChannel();
        if (limit < 1 || limit > LIMIT_MAX || !progress.hasLevel(FeatureLevel.SAFE_DEFAULTS)) {
            return List.of();
        }
        if (progress.index != readIndex && suspects.size() < QUEUE_ROWS_MAX) {
            readQueue(view, progress);
        }

        List<GoneMessage> found = new ArrayList<>();
        LongAdder counted = new LongAdder();
        for (int left = suspects.size();
                left > 0 && counted.sum() < COUNTED_ROWS_MAX && found.size() < NAMED_MAX;
                left--) {
            ChannelHead head = ChannelHead.of(view, progress, suspects.removeFirst());
            List<Located> surplus = new ChangeRows(view, head)
                    .obsoleteBeyond(Math.max(KEPT_MIN, limit), NAMED_MAX - found.size(), counted);
            surplus.forEach(change -> found.add(GoneQueue.of(head, change.serial(), change.timeMillis())));
            if (!surplus.isEmpty()) {
                suspects.addLast(head.channel());
            }
        }
        return List.copyOf(found);
    }

    private void readQueue(StoreReader view, Progress progress) {
        try (Cursor rows = view.ascending(nextKey, Keys.end(Keys.OBSOLETE))) {
            for (int read = 0; rows.next(); read++) {
                if (read == QUEUE_ROWS_MAX) {
                    nextKey = rows.key();
                    return;
                }
                suspects.add(GoneQueue.read(rows.key()).getChannel());
            }
        }
        // Apply adds no row before its log time.
        nextKey = Keys.numbered(Keys.OBSOLETE, progress.logTime);
        readIndex = progress.index;
    }
}

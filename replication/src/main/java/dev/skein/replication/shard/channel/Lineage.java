package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.Position;
import dev.skein.replication.ChannelExtent;
import dev.skein.replication.shard.row.Ancestor;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import dev.skein.replication.store.StoreReader;
import java.util.ArrayList;
import java.util.List;

/**
 * How far a channel shares its history with the shard's earlier epochs.
 *
 * <p>Beginning an epoch touches no channel. A channel that has not grown since an epoch ended shares all its serials
 * with it; when it grows, that fact is written to its row of {@link Keys#LINEAGE}. A channel that was created later has
 * no row, and shares only the serial floor of that time.
 */
public final class Lineage {

    private static final byte[] NOTHING = {};

    private Lineage() {}

    /** The channel as readers see it. */
    public static ChannelExtent extent(StoreReader view, Progress progress, ChannelHead head) {
        return new ChannelExtent(
                progress.epoch(), head.firstReadable(), head.lastSerial, ancestors(view, progress, head));
    }

    /** The earlier epochs, newest first, each with the last serial that the channel shares with it. */
    public static List<Position> ancestors(StoreReader view, Progress progress, ChannelHead head) {
        if (progress.ancestors.isEmpty()) {
            return List.of();
        }
        byte[] row = view.get(key(head));
        // A head that a reader has started at the floor has no row of its own.
        boolean stored = head.exists() && !head.atFloor;
        List<Position> ancestors = new ArrayList<>();
        for (Ancestor each : progress.ancestors) {
            if (stored && each.era() > head.marks.era()) {
                ancestors.add(position(each.epoch(), head.lastSerial));
            } else if (row == null) {
                ancestors.add(position(each.epoch(), each.serialFloor()));
            }
        }
        RowReader reader = new RowReader(row == null ? NOTHING : row);
        while (reader.hasMore() && ancestors.size() < Ancestor.REMEMBERED) {
            ancestors.add(position(reader.fixedLong(), reader.number()));
        }
        return List.copyOf(ancestors);
    }

    /** The channel is about to grow. */
    static void beforeGrowth(PendingWrites writes, Progress progress, ChannelHead head) {
        if (head.marks.era() == progress.era) {
            return;
        }
        if (head.exists()) {
            write(writes, head, ancestors(writes, progress, head));
        }
        head.marks = head.marks.inEra(progress.era);
    }

    /** Sets the ancestors of a restored channel, cut at its last serial. */
    static void restore(PendingWrites writes, Progress progress, ChannelHead head, List<Position> epochs) {
        List<Position> ancestors = epochs.stream()
                .limit(Ancestor.REMEMBERED)
                .map(each -> position(each.getEpoch(), Math.min(each.getSerial(), head.lastSerial)))
                .toList();
        for (Position each : ancestors) {
            progress.descendFrom(each.getEpoch());
            progress.digest.add(each.getEpoch() ^ each.getSerial());
        }
        write(writes, head, ancestors);
    }

    /** The channel is being forgotten. */
    static void forget(PendingWrites writes, Progress progress, ChannelHead head) {
        if (!progress.ancestors.isEmpty()) {
            writes.remove(key(head));
        }
    }

    public static Position position(long epoch, long serial) {
        return Position.newBuilder().setEpoch(epoch).setSerial(serial).build();
    }

    private static void write(PendingWrites writes, ChannelHead head, List<Position> ancestors) {
        RowWriter row = new RowWriter();
        ancestors.forEach(each -> row.fixed(each.getEpoch()).number(each.getSerial()));
        writes.put(key(head), row.done());
    }

    private static byte[] key(ChannelHead head) {
        return Keys.ofChannel(Keys.LINEAGE, head.key(), NOTHING);
    }
}

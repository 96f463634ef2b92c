package dev.skein.replication.shard;

import com.google.common.primitives.UnsignedLongs;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.ReadableMessages;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.StoreReader;
import dev.skein.wire.ChangeKinds;
import java.util.ArrayList;
import java.util.List;

/** Splits a deleted range around the changes that do not belong to its messages. */
final class SparedChanges {
    private SparedChanges() {}

    /** The parts to delete, in order. A purge and a single serial spare nothing. */
    static List<Removal> split(Removal removal, StoreReader state, Progress progress, ChannelHead head) {
        long first = removal.getFirstSerial();
        long last = UnsignedLongs.min(removal.getLastSerial(), head.lastSerial);
        if (!progress.hasLevel(FeatureLevel.CROWDS)
                || !head.hasLabels()
                || first == 1
                || first == removal.getLastSerial()) {
            return List.of(removal);
        }
        long from = Math.max(first, head.firstLabelled());
        if (last - from >= Limits.DELETED_RANGE_MAX) {
            // So large a range is accepted only if no message precedes it.
            return List.of(removal);
        }
        List<Removal> parts = new ArrayList<>();
        Removal.Builder rest = removal.toBuilder();
        ReadableMessages.forEach(state, head, from, last, stretch -> {
            List<Label> labels = stretch.run().details().labels();
            for (long serial = stretch.first(); !labels.isEmpty() && serial <= stretch.last(); serial++) {
                if (isSpared(labels.get((int) (serial - stretch.run().firstSerial())), first)) {
                    parts.add(rest.clone().setLastSerial(serial - 1).build());
                    rest.setFirstSerial(serial + 1);
                }
            }
        });
        parts.add(rest.build());
        parts.removeIf(part -> part.getFirstSerial() > UnsignedLongs.min(part.getLastSerial(), last));
        return List.copyOf(parts);
    }

    /** Deletions and read markers outlive their targets. */
    private static boolean isSpared(Label label, long first) {
        boolean followsTarget = ChangeKinds.isRevision(label.kind()) || ChangeKinds.isReaction(label.kind());
        return followsTarget ? label.target() < first : label.isChange();
    }
}

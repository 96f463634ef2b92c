package dev.skein.replication.shard.change;

import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Label;
import dev.skein.replication.shard.channel.ReadableMessages;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the changes that no longer affect the present state of a channel, and drops their rows. The caller puts them
 * into gaps. Each method returns them in serial order, and none in a log from before its namespace compacted. Owned by the apply thread.
 */
record Compaction(ChangeIndex index) {

    /** A user has more than one earlier marker only from before compaction was switched on. */
    private static final int MARKERS_MAX = 64;

    static boolean becomesObsolete(Label label) {
        return label.kind() == ChangeKind.CHANGE_KIND_UNREACT
                || label.kind() == ChangeKind.CHANGE_KIND_DELETE
                || label.kind() == ChangeKind.CHANGE_KIND_ROOM;
    }

    /** The markers that a new one replaces. A reader who misses them gets the new one, so they can go at once. */
    List<Located> dropMarkers(ChannelHead head, Located marker) {
        ChangeRows rows = new ChangeRows(index.writes(), head);
        return drop(rows, index.compacts() ? rows.earlier(marker.label(), marker.serial(), MARKERS_MAX) : List.of());
    }

    /** A deletion, a room change, or a withdrawn reaction with the user's earlier changes of it, oldest first. */
    List<Located> dropObsolete(ChannelHead head, long serial, int max) {
        List<Located> named = new ArrayList<>(1);
        if (index.compacts() && head.firstReadable() <= serial && serial <= head.lastSerial) {
            ReadableMessages.forEach(
                    index.writes(), head, serial, serial, part -> named.addAll(Located.of(part.run(), serial, serial)));
        }
        if (named.isEmpty() || !becomesObsolete(named.get(0).label())) {
            return List.of();
        }
        Label label = named.get(0).label();
        ChangeRows rows = new ChangeRows(index.writes(), head);
        return drop(
                rows, label.kind() == ChangeKind.CHANGE_KIND_UNREACT ? rows.earlier(label, serial + 1, max) : named);
    }

    private List<Located> drop(ChangeRows rows, List<Located> changes) {
        changes.forEach(change -> index.drop(rows, change));
        return changes;
    }
}

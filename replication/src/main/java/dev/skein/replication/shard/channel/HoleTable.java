package dev.skein.replication.shard.channel;

import dev.skein.core.FeatureLevel;
import dev.skein.replication.shard.index.PostingRow;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.wire.ChannelKey;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Turns runs into {@link Hole}s once gaps hide them, so that a latest-per-key channel or a compacted room costs what
 * its present state costs. Restored runs and those from below feature level 7 keep their place in the index. Owned by the apply thread.
 */
final class HoleTable {

    private final PendingWrites writes;
    private final Progress progress;
    private final KeyTable keys;

    /** By Raft index, the channels whose run of that entry has lost a message in the present entry. */
    private final Map<Long, Map<ChannelKey, ChannelHead>> candidates = new TreeMap<>();

    HoleTable(PendingWrites writes, Progress progress) {
        this.writes = writes;
        this.progress = progress;
        this.keys = new KeyTable(writes, progress);
    }

    /** A gap hides a message of a run that is in no hole. The caller marks the head as changed. */
    void hidden(ChannelHead head, long index, RemovalCause cause) {
        boolean compacted = cause == RemovalCause.REPLACED_BY_MARKER || cause == RemovalCause.COMPACTED;
        if (compacted
                || (progress.hasLevel(FeatureLevel.COMBINED)
                        && progress.policy.getRetention().getLatestPerKey())) {
            candidates.computeIfAbsent(index, first -> new HashMap<>()).put(ChannelKey.of(head.name()), head);
        }
    }

    /** The entry's runs must be indexed. */
    void endEntry() {
        candidates.forEach((index, heads) -> {
            byte[] row = writes.get(Keys.numbered(Keys.ENTRIES, index));
            if (row != null && PostingRow.hasPostings(row)) {
                new PostingRow(row).forEach((linked, offset) -> {
                    ChannelHead head = heads.get(ChannelKey.of(linked.channel()));
                    if (head != null) {
                        addIfHidden(head, linked);
                    }
                });
            }
        });
        candidates.clear();
    }

    private void addIfHidden(ChannelHead head, PostingRow.Linked linked) {
        Run run = PostingBody.decode(linked.posting());
        if (run.firstSerial() <= head.firstSerial
                || run.isRestored(progress.importedSerial)
                || Gaps.countOutside(writes, head, run.firstSerial(), run.lastSerial()) > 0) {
            return;
        }
        if (run.count() > 1) {
            // A long deletion leaves the keys of its last runs to their trimming.
            keys.forget(head, run, run.firstSerial(), run.lastSerial());
        }
        add(
                head,
                new Hole(
                        run.firstSerial(),
                        run.count(),
                        run.bytes(),
                        run.index(),
                        run.timeMillis(),
                        linked.previousIndex(),
                        linked.previousOffset()));
    }

    private void add(ChannelHead head, Hole added) {
        Hole below = Hole.upTo(writes, head, added.firstSerial());
        Hole hole = below != null && below.canJoin(added) ? below.join(added) : added;
        Hole above = Hole.at(writes, head, hole.lastSerial() + 1);
        if (above != null && hole.canJoin(above)) {
            writes.remove(Hole.key(head, above.firstSerial()));
            hole = hole.join(above);
        }
        writes.put(Hole.key(head, hole.firstSerial()), hole.row());
        head.marks = head.marks.withHoleAt(added.timeMillis());
        head.oldest = null;
        progress.digest.add(hole.firstSerial());
        progress.digest.add(hole.bytes());
    }
}

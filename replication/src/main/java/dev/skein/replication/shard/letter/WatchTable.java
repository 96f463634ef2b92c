package dev.skein.replication.shard.letter;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.replication.v1.LetterOrigin;
import dev.skein.proto.replication.v1.LetterSummary;
import dev.skein.proto.replication.v1.LetterWatch;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovedRange;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.ChannelTable;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import java.util.Optional;

/**
 * The messages of this shard that have dead letters, and the removals that those letters must follow. Retention does
 * not touch a watch: it stays as long as its letter. Owned by the apply thread.
 */
record WatchTable(PendingWrites writes, Progress progress, ChannelTable channels, LetterSummary.Builder summary) {

    /** Removals that are remembered for watches that arrive late, because a trimmed message leaves no gap. */
    static final int RECENT_MAX = 4_096;

    void watch(LetterWatch wanted) {
        Optional<LetterWatch> known = find(wanted);
        if (known.isPresent()) {
            if (wanted.getLetter().getSerial() != 0) {
                put(known.get().toBuilder().setLetter(wanted.getLetter()).build());
            }
            return;
        }
        ChannelHead head = channels.head(wanted.getOrigin().getChannel());
        boolean hidden = isDeletedOrSuperseded(head, wanted.getOrigin().getSerial());
        LetterOrigin origin =
                hidden ? wanted.getOrigin().toBuilder().clearKeyHash().build() : locate(head, wanted.getOrigin());
        put(wanted.toBuilder().setOrigin(origin).build());
        summary.setWatches(summary.getWatches() + 1);
        boolean trimmed = origin.getSerial() < head.firstReadable() || !head.exists();
        if (hidden || (trimmed && wasRemoved(head, origin))) {
            queue(only(origin));
        } else if (!origin.getKeyHash().isEmpty()) {
            supersede(origin.getChannel(), origin.getKeyHash(), origin.getSerial());
            writes.put(LetterRows.keyed(origin.getChannel(), origin.getKeyHash()), origin.toByteArray());
        }
    }

    void unwatch(LetterWatch unwanted) {
        LetterWatch watch = find(unwanted).orElse(null);
        long serial = unwanted.getLetter().getSerial();
        if (watch == null || (serial != 0 && serial < watch.getLetter().getSerial())) {
            return;
        }
        writes.remove(LetterRows.watch(watch));
        summary.setWatches(summary.getWatches() - 1);
        LetterOrigin origin = watch.getOrigin();
        if (keyed(origin.getChannel(), origin.getKeyHash())
                .filter(latest -> !isWatched(only(latest)))
                .isPresent()) {
            writes.remove(LetterRows.keyed(origin.getChannel(), origin.getKeyHash()));
        }
    }

    /** A message with this key is stored, so an earlier watched one is superseded. */
    void supersede(String channel, ByteString hash, long serial) {
        keyed(channel, hash).filter(earlier -> earlier.getSerial() < serial).ifPresent(earlier -> {
            writes.remove(LetterRows.keyed(channel, hash));
            removed(only(earlier));
        });
    }

    void removed(RemovedRange range) {
        long ordinal = summary.getRecentOrdinal() + 1;
        summary.setRecentOrdinal(ordinal);
        byte[] slot = LetterRows.recentSlot(ordinal % RECENT_MAX);
        Optional.ofNullable(writes.get(slot)).ifPresent(writes::remove);
        byte[] key = LetterRows.recent(range.getChannel(), range.getLastSerial(), ordinal);
        writes.put(slot, key);
        writes.put(key, range.toByteArray());
        queue(range);
    }

    /** Makes a range pending if it has watches. That is one row, however many they are. */
    void queue(RemovedRange range) {
        if (isWatched(range)) {
            long ordinal = summary.getPendingOrdinal() + 1;
            summary.setPendingOrdinal(ordinal).setPending(summary.getPending() + 1);
            writes.put(
                    LetterRows.pending(ordinal),
                    range.toBuilder().setOrdinal(ordinal).build().toByteArray());
        }
    }

    void finish(long ordinal) {
        if (writes.get(LetterRows.pending(ordinal)) != null) {
            writes.remove(LetterRows.pending(ordinal));
            summary.setPending(summary.getPending() - 1);
        }
    }

    /** What a removal selects. One of the whole channel includes the messages that the channel has lost. */
    static RemovedRange range(Removal removal, long lastSerial, long logTime) {
        boolean toEnd = Long.compareUnsigned(removal.getLastSerial(), lastSerial) >= 0;
        return RemovedRange.newBuilder()
                .setChannel(removal.getChannel())
                .setFirstSerial(toEnd && removal.getFirstSerial() == 1 ? 0 : removal.getFirstSerial())
                .setLastSerial(toEnd ? lastSerial : removal.getLastSerial())
                .setBeforeTimeMs(removal.getBeforeTimeMs() > 0 ? removal.getBeforeTimeMs() : logTime + 1)
                .build();
    }

    static RemovedRange only(String channel, long serial, long timeMillis) {
        return RemovedRange.newBuilder()
                .setChannel(channel)
                .setFirstSerial(serial)
                .setLastSerial(serial)
                .setBeforeTimeMs(timeMillis + 1)
                .build();
    }

    private static RemovedRange only(LetterOrigin origin) {
        return only(origin.getChannel(), origin.getSerial(), origin.getTimeMs());
    }

    /** The origin as this shard knows it: without a serial if it is lost, and with a key only if that can replace it. */
    private LetterOrigin locate(ChannelHead head, LetterOrigin origin) {
        long serial = origin.getSerial();
        boolean readable = serial >= head.firstReadable() && serial <= head.lastSerial;
        Run run = readable ? RunCursor.at(writes, head, serial) : null;
        // A restore fills the serials that its backup lacks with empty runs of another time.
        boolean stored = run != null && !run.slices().isEmpty();
        boolean reused = run != null && stored && run.timeMillis() != origin.getTimeMs();
        if (reused || serial > channels.lastSerial(origin.getChannel())) {
            return origin.toBuilder().clearSerial().clearKeyHash().build();
        }
        if (stored) {
            byte[] hash = writes.get(Keys.ofChannel(Keys.KEYED, head.key(), serial));
            return origin.toBuilder()
                    .setKeyHash(hash == null ? ByteString.EMPTY : ByteString.copyFrom(hash))
                    .build();
        }
        return progress.policy.getRetention().getLatestPerKey()
                ? origin
                : origin.toBuilder().clearKeyHash().build();
    }

    private boolean isDeletedOrSuperseded(ChannelHead head, long serial) {
        return Gaps.overlapping(writes, head, serial, serial, 1).stream()
                .map(HistoryGap::getCause)
                .anyMatch(cause -> cause == GapCause.GAP_CAUSE_DELETED || cause == GapCause.GAP_CAUSE_SUPERSEDED);
    }

    /** For a message that is trimmed or lost. Every retained message with its key is then a later one. */
    private boolean wasRemoved(ChannelHead head, LetterOrigin origin) {
        String channel = origin.getChannel();
        ByteString hash = origin.getKeyHash();
        if (writes.get(Keys.ofChannel(Keys.LATEST, head.key(), hash.toByteArray())) != null
                || keyed(channel, hash)
                        .filter(other -> other.getSerial() > origin.getSerial())
                        .isPresent()) {
            return true;
        }
        Cursor recent =
                writes.ascending(LetterRows.recent(channel, origin.getSerial(), 0), LetterRows.recent(channel, -1, 0));
        return !LetterRows.take(recent, RemovedRange.parser(), range -> LetterRows.covers(range, origin), 1)
                .isEmpty();
    }

    private boolean isWatched(RemovedRange range) {
        byte[] from = LetterRows.watches(range.getChannel(), range.getFirstSerial());
        byte[] to = LetterRows.watches(range.getChannel(), range.getLastSerial() + 1);
        return summary.getWatches() > 0
                && !LetterRows.list(writes, from, to, LetterWatch.parser(), 1).isEmpty();
    }

    private Optional<LetterOrigin> keyed(String channel, ByteString hash) {
        return LetterRows.get(writes, LetterRows.keyed(channel, hash), LetterOrigin.parser());
    }

    private Optional<LetterWatch> find(LetterWatch watch) {
        LetterWatch lost = watch.toBuilder()
                .setOrigin(watch.getOrigin().toBuilder().clearSerial())
                .build();
        return LetterRows.get(writes, LetterRows.watch(watch), LetterWatch.parser())
                .or(() -> LetterRows.get(writes, LetterRows.watch(lost), LetterWatch.parser()));
    }

    private void put(LetterWatch watch) {
        writes.put(LetterRows.watch(watch), watch.toByteArray());
    }
}

package dev.skein.replication.shard.read;

import com.google.common.collect.Iterables;
import com.google.common.hash.Hashing;
import dev.skein.core.Checks;
import dev.skein.core.TimeSource;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.ExportStart;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ParticipantRecord;
import dev.skein.proto.replication.v1.RoomRecord;
import dev.skein.proto.replication.v1.ShardSummary;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardExport;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.EntryRuns;
import dev.skein.replication.shard.channel.Gaps;
import dev.skein.replication.shard.channel.Lineage;
import dev.skein.replication.shard.dedup.IdExport;
import dev.skein.replication.shard.room.RoomRows;
import dev.skein.replication.shard.row.Ancestor;
import dev.skein.replication.shard.row.ErasedBody;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.StoreView;
import dev.skein.wire.ChannelKey;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exports a shard: its entries in log order, then its message ids and channels, all from one view of the state.
 *
 * <p>The log is not part of the view. If it has meanwhile released or erased a message that the view still shows, the
 * export moves on to a fresh view and ends at that one's index. What was sent stays valid, because the channels are
 * read last and list everything that was removed. So a message is never missing while its successor by key is too.
 */
final class ExportReader implements ShardExport {

    /** Bounds a chunk's work where few messages are left. */
    private static final int ENTRIES_PER_CHUNK_MAX = 16_384;

    private static final int GAPS_PER_RECORD_MAX = 4_096;
    private static final int PARTICIPANTS_PER_RECORD_MAX = 512;

    private final Supplier<StoreView> views;
    private final StoredEntries entries;
    private final TimeSource time;
    private final long epoch;
    private final long idsSinceMillis;

    private StoreView view;
    private Progress progress;
    private IndexedRuns index;
    private long throughIndex;
    private boolean started;
    private boolean closed;
    private @Nullable IdExport ids;

    private byte[] nextHead = Keys.start(Keys.HEADS);

    /** Where the gaps of the channel at {@link #nextHead} continue; 0 before its first record. */
    private long nextGap;

    /** After whom its participants continue, once its gaps are done; null if none remain. */
    private @Nullable String lastParticipant;

    ExportReader(
            Supplier<StoreView> views, StoredEntries entries, TimeSource time, long afterIndex, long idsSinceMillis) {
        this.idsSinceMillis = idsSinceMillis;
        this.views = views;
        this.entries = entries;
        this.time = time;
        this.view = views.get();
        this.progress = Progress.of(view);
        this.index = new IndexedRuns(view);
        this.epoch = progress.epoch();
        this.throughIndex = afterIndex;
        if (afterIndex < 0 || afterIndex > progress.index) {
            view.close();
            throw new ReplicationException(
                    Reason.REASON_NO_REPLICA,
                    Checks.text(
                            "after index",
                            afterIndex,
                            "at most " + progress.index + ", which this replica has applied"));
        }
    }

    @Override
    public synchronized ExportChunk next(int bytesMax) {
        if (closed) {
            throw new ReplicationException(Reason.REASON_NO_REPLICA, "export: closed, or its replica has stopped");
        }
        ExportChunk.Builder chunk = ExportChunk.newBuilder().setEpoch(epoch);
        if (!started && throughIndex > 0) {
            chunk.setStart(start());
        }
        started = true;
        if (throughIndex < progress.index) {
            addRuns(chunk, bytesMax);
        } else if (!ids().addTo(chunk, bytesMax) && addChannels(chunk, bytesMax)) {
            chunk.setEnd(summary()).addAllRecoveries(progress.recoveries).setShardSerial(progress.shardSerial);
        }
        return chunk.setThroughIndex(throughIndex)
                .setLastIndex(progress.index)
                .setTimeMs(progress.logTime)
                .build();
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            view.close();
        }
    }

    /** Looks at the retained entries on both sides of the index after which the export begins. */
    private ExportStart start() {
        ExportStart.Builder start = ExportStart.newBuilder().setShardSerialMax(progress.shardSerial);
        byte[] next = Keys.numbered(Keys.ENTRIES, throughIndex + 1);
        try (Cursor before = view.descending(
                        Keys.numbered(Keys.ENTRIES, Math.min(progress.trimmedBelow, throughIndex)), next);
                Cursor after = ChannelReader.retained(view, throughIndex + 1)) {
            if (before.next()) {
                start.setTimeMsMin(EntryRuns.timeMillis(before.value()));
            }
            if (after.next()) {
                index.retained(EntryRuns.read(after.value())).stream()
                        .flatMap(run -> run.run().slices().stream())
                        .mapToLong(slice -> slice.shardSerial() - 1)
                        .min()
                        .ifPresent(start::setShardSerialMax);
            }
        }
        return start.build();
    }

    private void addRuns(ExportChunk.Builder chunk, int bytesMax) {
        if (!addRunsOfView(chunk, bytesMax)) {
            refresh();
        }
    }

    /** False when the view is outdated. */
    private boolean addRunsOfView(ExportChunk.Builder chunk, int bytesMax) {
        long nowMillis = Math.max(time.wallMillis(), progress.logTime);
        long bytes = 0;
        try (Cursor rows = ChannelReader.retained(view, throughIndex + 1)) {
            for (int seen = 0; seen == 0 || (seen < ENTRIES_PER_CHUNK_MAX && bytes < bytesMax); seen++) {
                if (!rows.next()) {
                    throughIndex = progress.index;
                    break;
                }
                long at = Keys.number(rows.key());
                Optional<List<MessageRun>> runs = runs(at, index.retained(EntryRuns.read(rows.value())), nowMillis);
                if (runs.isEmpty()) {
                    return false;
                }
                for (MessageRun run : runs.get()) {
                    chunk.addRuns(run);
                    bytes += run.getSerializedSize();
                }
                throughIndex = at;
            }
        }
        return true;
    }

    /** Empty when the log has lost a message that the view shows. */
    private Optional<List<MessageRun>> runs(long at, List<IndexedRun> retained, long nowMillis) {
        List<IndexedRun> readable =
                retained.stream().filter(run -> !run.isHidden()).toList();
        Optional<StoredEntry> entry = readable.isEmpty() ? Optional.empty() : entries.fromLog(at);
        List<MessageRun> runs = new ArrayList<>();
        for (IndexedRun run : readable) {
            if (entry.isEmpty()
                    || !add(
                            runs,
                            run,
                            RunMessages.read(same -> entry, ChannelKey.of(run.channel()), run.run()),
                            nowMillis)) {
                return Optional.empty();
            }
        }
        return Optional.of(runs);
    }

    private static boolean add(List<MessageRun> runs, IndexedRun run, RunMessages messages, long nowMillis) {
        MessageRun.Builder open = null;
        for (long serial = run.run().firstSerial(); serial <= run.run().lastSerial(); serial++) {
            PlacedMessage message = messages.at(serial);
            GapCause erased = ErasedBody.causeOf(message.body());
            if (run.causeAt(serial) != null || erased == GapCause.GAP_CAUSE_EXPIRED) {
                continue;
            }
            if (erased != null) {
                return false;
            }
            if (nowMillis >= message.expiresMillis()) {
                continue;
            }
            if (open == null || !continues(open, message)) {
                finish(open, runs);
                open = MessageRun.newBuilder()
                        .setChannel(run.channel())
                        .setFirstSerial(serial)
                        .setTimeMs(message.timeMillis())
                        .setProducer(message.producer())
                        .setFirstSequence(message.sequence());
            }
            open.addBodies(message.body());
        }
        finish(open, runs);
        return true;
    }

    private static void finish(MessageRun.@Nullable Builder run, List<MessageRun> runs) {
        if (run != null) {
            runs.add(run.build());
        }
    }

    private static boolean continues(MessageRun.Builder run, PlacedMessage message) {
        return message.serial() == run.getFirstSerial() + run.getBodiesCount()
                && message.producer().equals(run.getProducer())
                && (message.producer().isEmpty()
                        || message.sequence() == run.getFirstSequence() + run.getBodiesCount());
    }

    private void refresh() {
        StoreView fresh = views.get();
        Progress now = Progress.of(fresh);
        if (now.index <= progress.index || now.epoch() != epoch) {
            fresh.close();
            throw new ReplicationException(
                    Reason.REASON_NO_REPLICA, "export: this replica cannot continue after entry " + throughIndex);
        }
        view.close();
        view = fresh;
        progress = now;
        index = new IndexedRuns(fresh);
    }

    /** Call it after the last run, when the view no longer changes. */
    private IdExport ids() {
        if (ids == null) {
            ids = new IdExport(view, idsSinceMillis, progress.logTime - progress.policy.getDedupWindowMs());
        }
        return ids;
    }

    /** Returns whether it has added the last channel. */
    private boolean addChannels(ExportChunk.Builder chunk, int bytesMax) {
        long bytes = 0;
        try (Cursor heads = view.ascending(nextHead, Keys.end(Keys.HEADS))) {
            while (heads.next()) {
                nextHead = heads.key();
                ChannelHead head = ChannelHead.read(Keys.headChannel(nextHead), heads.value());
                do {
                    if (bytes > 0 && bytes >= bytesMax) {
                        return false;
                    }
                    ChannelState state = nextRecord(head);
                    chunk.addChannels(state);
                    bytes += state.getSerializedSize();
                } while (nextGap != 0 || lastParticipant != null);
            }
        }
        nextHead = Keys.end(Keys.HEADS);
        return true;
    }

    /** Records end at names and not at counts, so that a join seldom changes more than one record of a backup. */
    private static boolean endsRecord(ParticipantRecord participant) {
        int hash = Hashing.murmur3_32_fixed()
                .hashString(participant.getUser(), StandardCharsets.UTF_8)
                .asInt();
        return hash % (PARTICIPANTS_PER_RECORD_MAX / 4) == 0;
    }

    private ChannelState nextRecord(ChannelHead head) {
        ChannelState.Builder state = ChannelState.newBuilder().setChannel(head.channel());
        if (nextGap == 0 && lastParticipant != null) {
            List<ParticipantRecord> participants =
                    new RoomRows(view).participants(head.channel(), lastParticipant, PARTICIPANTS_PER_RECORD_MAX);
            int boundary = Iterables.indexOf(participants, ExportReader::endsRecord);
            int count = boundary < 0 ? participants.size() : boundary + 1;
            boolean isLast = count == participants.size() && count < PARTICIPANTS_PER_RECORD_MAX;
            lastParticipant = isLast ? null : participants.get(count - 1).getUser();
            return state.addAllParticipants(participants.subList(0, count)).build();
        }
        if (nextGap == 0) {
            addRoom(state);
            state.setFirstSerial(head.firstSerial)
                    .setLastSerial(head.lastSerial)
                    .setTrimmedTimeMs(head.trimmedTime)
                    .addEpochs(Lineage.position(epoch, head.lastSerial))
                    .addAllEpochs(Lineage.ancestors(view, progress, head));
        }
        List<HistoryGap> gaps = Gaps.overlapping(view, head, nextGap, head.lastSerial, GAPS_PER_RECORD_MAX);
        nextGap = gaps.size() < GAPS_PER_RECORD_MAX ? 0 : gaps.getLast().getLastSerial() + 1;
        return state.addAllGaps(gaps).build();
    }

    private void addRoom(ChannelState.Builder state) {
        RoomRows rooms = new RoomRows(view);
        RoomRecord room = progress.hasParticipants() ? rooms.record(state.getChannel()) : null;
        if (room != null) {
            state.setRoom(room.toBuilder().setActivityMs(rooms.activityMillis(state.getChannel())));
            lastParticipant = room.getDeleted() ? null : "";
        }
    }

    private ShardSummary summary() {
        return ShardSummary.newBuilder()
                .addEpochs(epoch)
                .addAllEpochs(progress.ancestors.stream().map(Ancestor::epoch).toList())
                .setSerialFloor(progress.serialFloor)
                .setFloorTimeMs(progress.floorTime)
                .build();
    }
}

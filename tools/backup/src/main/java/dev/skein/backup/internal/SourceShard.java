package dev.skein.backup.internal;

import com.google.common.base.Suppliers;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.skein.backup.internal.format.BackupFile;
import dev.skein.backup.internal.format.ChunkReader;
import dev.skein.backup.internal.format.FileThreads;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardSummary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads what is to be restored of one source shard: its runs in log order, then its channels. Messages that are gone
 * are left out here, so their bytes never reach the cluster. The output depends on the plan only.
 */
final class SourceShard implements AutoCloseable {

    private final RestorePlan.Shard plan;
    private final long untilMillis;
    private final long expiredMillis;
    private final RestoreLosses losses;
    private final EarlierValues earlier;
    private final LongConsumer listener;

    private final Deque<MessageRun> runs = new ArrayDeque<>();

    private final RemovalTable removals;

    /** The removals that are known to lie before the restored time. */
    private final Supplier<RemovalTable> settled;

    /** The removals are older than the messages of this file, if there is one. */
    private final Optional<BackupFile> afterRemovals;

    /** The settled file may not know the serials of runs from this time on. */
    private final long unsettledMillis;

    /** By channel, the last serial of such a run whose last message is left out. */
    private final Map<String, Long> leftOut = new HashMap<>();

    private @Nullable WithheldMessages withheld;
    private @Nullable RemovedRevisions revisions;
    private @Nullable ChunkReader source;

    /** @param listener gets the size in the file of each chunk of runs that was read */
    SourceShard(
            RestorePlan.Shard plan, long untilMillis, long expiredMillis, RestoreLosses losses, LongConsumer listener) {
        this.plan = plan;
        this.untilMillis = untilMillis;
        this.expiredMillis = expiredMillis;
        this.listener = listener;
        this.afterRemovals = plan.undoesRemovals() ? Optional.of(plan.last().path()) : Optional.empty();
        this.unsettledMillis = plan.settledFiles() < plan.files().size()
                ? plan.settled().map(file -> file.record().getTimeMs()).orElse(0L)
                : Long.MAX_VALUE;
        this.removals = plan.removals().map(RemovalTable::of).orElse(RemovalTable.NONE);
        this.settled =
                Suppliers.memoize(() -> plan.settled().map(RemovalTable::of).orElse(RemovalTable.NONE));
        this.losses = losses;
        this.earlier = new EarlierValues(plan, settled, removals, untilMillis, losses.withheld);
    }

    /** Call it before anything is read, if the namespace compacts its rooms. */
    void keepEarlierMarkers() {
        if (plan.hasLaterRemovals()) {
            earlier.addMarkers(plan, removals, untilMillis);
        }
    }

    /** Call it before anything is read, if the namespace has changes. */
    void countRemovedRevisions() {
        if (plan.hasLaterRemovals()) {
            revisions = new RemovedRevisions(settled.get(), removals, losses.removedRevisions);
        }
    }

    /** Call it before anything is read, to leave out more messages than the gaps say. */
    void withhold(WithheldMessages messages) {
        withheld = messages;
    }

    /** Begins to read runs in the background, from so many files at once. */
    void start(FileThreads threads, int filesAhead) {
        source = new ChunkReader(ShardFile.withRuns(plan.files()), ShardFile::runs, threads, filesAhead);
    }

    /** Reads on until there is a run; false at the end. Call {@link #start} first. */
    boolean hasRun() {
        ChunkReader started = Objects.requireNonNull(source);
        while (runs.isEmpty() && started.hasNext()) {
            add(started.next());
        }
        return !runs.isEmpty();
    }

    long nextTimeMillis() {
        return runs.element().getTimeMs();
    }

    MessageRun takeRun() {
        return runs.remove();
    }

    /** Passes on the channels, and returns the shard's summary. */
    ShardSummary readChannels(Consumer<ChannelState> target) {
        if (withheld != null) {
            withheld.forEachGap(target);
        }
        return readFilesChannels(channel -> RestoredRooms.withoutRoom(channel, rest -> earlier.exempt(rest, target)));
    }

    /**
     * The last file may know serials from after the restored time. Then the settled file and the runs give each channel
     * the serials that are known to lie before that time, and the last file adds only epochs and removals.
     */
    private ShardSummary readFilesChannels(Consumer<ChannelState> target) {
        ShardFile last = plan.last();
        if (plan.settled().isPresent()) {
            ShardSummary summary = plan.settled().get().forEachChannel(target);
            if (plan.settled().get().equals(last)) {
                return summary;
            }
        }
        boolean withRemovals = plan.removals().equals(Optional.of(last));
        leftOut.forEach((channel, assigned) -> target.accept(ChannelState.newBuilder()
                .setChannel(channel)
                .setLastSerial(assigned)
                .build()));
        return last.forEachChannel(channel -> {
            ChannelState.Builder cut = channel.toBuilder().clearLastSerial();
            target.accept(
                    (withRemovals ? cut : cut.clearGaps().clearFirstSerial().clearTrimmedTimeMs()).build());
        });
    }

    @Override
    public void close() {
        if (source != null) {
            source.close();
        }
    }

    private void add(ChunkReader.Chunk chunk) {
        RemovalTable applying = afterRemovals.equals(Optional.of(chunk.file().path())) ? RemovalTable.NONE : removals;
        for (MessageRun run : chunk.content().getRunsList()) {
            try {
                if (run.getTimeMs() <= untilMillis) {
                    addWhatRemains(run, applying);
                }
            } catch (IOException undecodable) {
                throw chunk.file().damaged("a message of " + run.getChannel() + " cannot be decoded");
            }
        }
        listener.accept(chunk.fileBytes());
    }

    private void addWhatRemains(MessageRun run, RemovalTable applying) throws IOException {
        byte[] channel = run.getChannel().getBytes(StandardCharsets.UTF_8);
        int start = 0;
        for (int i = 0; i < run.getBodiesCount(); i++) {
            long serial = run.getFirstSerial() + i;
            boolean inGap = applying.cause(channel, serial) != null;
            boolean gone = inGap && !earlier.contains(run.getChannel(), serial);
            if (gone && revisions != null) {
                revisions.add(run, i);
            }
            if (withheld != null) {
                withheld.noteDescription(run, i);
            }
            long ttlMillis = ttlMillis(run, i);
            if (gone
                    || ttlMillis <= expiredMillis - run.getTimeMs()
                    || (withheld != null && withheld.withholds(run, i, inGap))) {
                addSlice(run, start, i);
                start = i + 1;
            } else if (ttlMillis <= losses.nowMillis - run.getTimeMs()) {
                losses.expired.add(run.getChannel(), 1);
            }
        }
        addSlice(run, start, run.getBodiesCount());
        if (start == run.getBodiesCount() && run.getTimeMs() >= unsettledMillis) {
            leftOut.merge(run.getChannel(), run.getFirstSerial() + start - 1, Math::max);
        }
    }

    /** Adds the messages from one ordinal up to another, unless there are none. */
    private void addSlice(MessageRun run, int from, int to) {
        if (to - from == run.getBodiesCount()) {
            runs.add(run);
        } else if (from < to) {
            runs.add(run.toBuilder()
                    .setFirstSerial(run.getFirstSerial() + from)
                    .setFirstSequence(run.getProducer().isEmpty() ? 0 : run.getFirstSequence() + from)
                    .clearBodies()
                    .addAllBodies(run.getBodiesList().subList(from, to))
                    .build());
        }
    }

    private static long ttlMillis(MessageRun run, int ordinal) throws IOException {
        long ttlMillis = 0;
        CodedInputStream body = run.getBodies(ordinal).newCodedInput();
        for (int tag = body.readTag(); tag != 0; tag = body.readTag()) {
            if (tag == (MessageBody.TTL_MS_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_VARINT)) {
                ttlMillis = body.readUInt64();
            } else {
                body.skipField(tag);
            }
        }
        return ttlMillis > 0 ? ttlMillis : Long.MAX_VALUE;
    }
}

package dev.skein.client.internal.backup;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import dev.skein.client.internal.backup.format.ShardFile;
import dev.skein.client.internal.backup.format.ShardFileReader;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardSummary;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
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
    private final Iterator<ShardFile> files;
    private final Deque<MessageRun> runs = new ArrayDeque<>();

    /** Those that apply to the file that is being read. */
    private List<RemovalTable> removals;

    private @Nullable WithheldMessages withheld;
    private @Nullable ShardFile file;
    private @Nullable ShardFileReader reader;

    /** @param listener gets the size in the file of each chunk of runs that was read */
    SourceShard(
            RestorePlan.Shard plan, long untilMillis, long expiredMillis, RestoreLosses losses, LongConsumer listener) {
        this.plan = plan;
        this.untilMillis = untilMillis;
        this.expiredMillis = expiredMillis;
        this.listener = listener;
        this.files = plan.files().iterator();
        this.removals = plan.removalSources().stream().map(RemovalTable::of).toList();
        this.losses = losses;
        this.earlier = new EarlierValues(plan, removals, untilMillis, losses.withheld);
    }

    /** Call it before anything is read, if the namespace compacts its rooms. */
    void keepEarlierMarkers() {
        if (plan.hasLaterRemovals()) {
            earlier.addMarkers(plan, removals, untilMillis);
        }
    }

    /** Call it before anything is read, to leave out more messages than the gaps say. */
    void withhold(WithheldMessages messages) {
        withheld = messages;
    }

    /** Reads on until there is a run; false at the end. */
    boolean hasRun() {
        while (runs.isEmpty()) {
            if (reader != null && reader.hasNext()) {
                readChunk(reader);
            } else if (!openNextFile()) {
                return false;
            }
        }
        return true;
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
        Consumer<ChannelState> exempting =
                channel -> RestoredRooms.withoutRoom(channel, rest -> earlier.exempt(rest, target));
        ShardSummary summary = readFilesChannels(exempting);
        plan.recovery().ifPresent(change -> change.forEachRemoval(exempting));
        return summary;
    }

    /**
     * The last file may know serials from after the restored time. Then the settled file gives each channel the
     * serials that are known to lie before that time, and the last file adds only epochs and removals.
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
        return last.forEachChannel(channel -> {
            ChannelState.Builder cut = channel.toBuilder().clearLastSerial();
            target.accept(
                    (withRemovals ? cut : cut.clearGaps().clearFirstSerial().clearTrimmedTimeMs()).build());
        });
    }

    @Override
    public void close() {
        if (reader != null) {
            reader.close();
            reader = null;
        }
    }

    private boolean openNextFile() {
        close();
        if (file != null && plan.removals().equals(Optional.of(file))) {
            removals = List.of();
        }
        if (!files.hasNext()) {
            return false;
        }
        file = files.next();
        reader = file.runs();
        return true;
    }

    private void readChunk(ShardFileReader from) {
        long before = from.position();
        ExportChunk chunk = from.next();
        for (MessageRun run : chunk.getRunsList()) {
            try {
                if (run.getTimeMs() <= untilMillis) {
                    addWhatRemains(run);
                }
            } catch (IOException undecodable) {
                throw Objects.requireNonNull(file).damaged("a message of " + run.getChannel() + " cannot be decoded");
            }
        }
        listener.accept(from.position() - before);
    }

    private void addWhatRemains(MessageRun run) throws IOException {
        byte[] channel = run.getChannel().getBytes(StandardCharsets.UTF_8);
        int start = 0;
        for (int i = 0; i < run.getBodiesCount(); i++) {
            long serial = run.getFirstSerial() + i;
            boolean gone = RemovalTable.lastCause(removals, channel, serial) != null
                    && !earlier.contains(run.getChannel(), serial);
            long ttlMillis = ttlMillis(run, i);
            if (gone
                    || ttlMillis <= expiredMillis - run.getTimeMs()
                    || (withheld != null && withheld.withholds(run, i))) {
                addSlice(run, start, i);
                start = i + 1;
            } else if (ttlMillis <= losses.nowMillis - run.getTimeMs()) {
                losses.expired.add(run.getChannel(), 1);
            }
        }
        addSlice(run, start, run.getBodiesCount());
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
}

package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.Slice;
import dev.skein.replication.shard.row.Keys;
import dev.skein.wire.ByteRange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Reads a run's messages by their offsets, without the rest of their entry. */
final class PlacedRuns {

    /** Two tags, a length, the producer and the longest sequence. */
    private static final int PRODUCER_FIELDS_BYTES = 3 + Keys.PRODUCER_BYTES + 10;

    /** A slice takes up to four system calls. Each touches a page, and takes about as long as copying one. */
    private static final int SLICE_OVERHEAD_BYTES = 4 * 4_096;

    private PlacedRuns() {}

    /** About how many bytes {@link #read} reads. */
    static long cost(Run run) {
        return run.bytes() + 2L * BlockChecksums.BLOCK_BYTES * run.slices().size();
    }

    /** How many bytes of a whole entry can be read in the time that {@link #read} takes, about. */
    static long effort(Run run) {
        return run.bytes() + (long) SLICE_OVERHEAD_BYTES * run.slices().size();
    }

    /**
     * The messages in serial order. Empty if the whole entry should be read: because the run is a large part of it,
     * because the caller prefers that, or because anything is wrong, which that read then reports or repairs.
     *
     * @param prefersWhole is given the entry's size
     */
    static Optional<List<PlacedMessage>> read(EntrySource log, Run run, IntPredicate prefersWhole) {
        if (run.slices().isEmpty() || run.slices().stream().anyMatch(slice -> slice.place() == null)) {
            return Optional.empty();
        }
        return log.open(run.index())
                .filter(entry -> cost(run) + 3 * run.bytes() <= entry.size() && !prefersWhole.test(entry.size()))
                .flatMap(entry -> read(entry, run));
    }

    private static Optional<List<PlacedMessage>> read(RecordBytes entry, Run run) {
        List<PlacedMessage> messages = new ArrayList<>(run.count());
        try {
            for (Slice slice : run.slices()) {
                read(entry, run, slice, messages);
            }
            return Optional.of(messages);
        } catch (IOException movedErasedOrCorrupt) {
            return Optional.empty();
        }
    }

    private static void read(RecordBytes entry, Run run, Slice slice, List<PlacedMessage> messages) throws IOException {
        Slice.Place place = Objects.requireNonNull(slice.place());
        // First, because the read of these checksums also brings those of the producer.
        CodedInputStream bodies = input(entry, place.offset(), place.firstBytes() + place.moreBytes());
        ByteString producer = ByteString.EMPTY;
        long firstSequence = 0;
        if (place.producerOffset() != 0) {
            CodedInputStream fields = input(entry, place.producerOffset(), PRODUCER_FIELDS_BYTES);
            fields.readTag();
            producer = fields.readBytes();
            fields.readTag();
            firstSequence = fields.readUInt64();
        }
        for (int i = 0; i < slice.count(); i++) {
            int length = i == 0 ? place.firstBytes() : nextLength(bodies);
            messages.add(new PlacedMessage(
                    run.firstSerial() + messages.size(),
                    slice.shardSerial() + i,
                    run.timeMillis(),
                    false,
                    producer,
                    producer.isEmpty() ? 0 : firstSequence + slice.ordinal() + i,
                    UnsafeByteOperations.unsafeWrap(bodies.readRawBytes(length))));
        }
    }

    private static int nextLength(CodedInputStream bodies) throws IOException {
        bodies.readTag();
        return bodies.readRawVarint32();
    }

    private static CodedInputStream input(RecordBytes entry, int offset, int length) throws IOException {
        ByteRange range = BlockChecksums.read(entry, offset, length);
        return CodedInputStream.newInstance(range.array(), range.from(), range.size());
    }
}

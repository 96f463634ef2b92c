package dev.skein.replication.nodelog.segmented;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.TimeSource;
import dev.skein.replication.nodelog.GroupLog;
import dev.skein.replication.nodelog.LogActivity;
import dev.skein.replication.nodelog.LogRecord;
import dev.skein.replication.nodelog.NodeLog;
import dev.skein.replication.nodelog.NodeLogConfig;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.nodelog.NodeLogFailedException;
import dev.skein.replication.nodelog.ReclaimConditions;
import dev.skein.replication.nodelog.RecordBytes;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.AppendFile;
import dev.skein.replication.nodelog.index.GroupIndex;
import dev.skein.replication.nodelog.index.Groups;
import dev.skein.replication.nodelog.index.IndexRebuild;
import dev.skein.replication.nodelog.index.LogIndex;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.patch.PatchJournal;
import dev.skein.replication.nodelog.segment.Frame;
import dev.skein.replication.nodelog.segment.FramePayload;
import dev.skein.replication.nodelog.segment.FrameType;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * The node's log on disk: preallocated segments, one writer, an index of positions. See the package for how it is put
 * together.
 */
public final class SegmentedNodeLog implements NodeLog {

    /** Reads of one record that may find its segment just deleted; each retry sees the record's newer place. */
    private static final int READ_ATTEMPTS = 16;

    private final StorageId storage;
    private final Segments segments;
    private final Groups groups;
    private final LogIndex logIndex;
    private final IndexRebuild rebuild;
    private final Reclaimer reclaimer;
    private final SegmentTail tail;
    private final FloorFollower floor;
    private final LogWriter writer;
    private final LogMaintenance maintenance;
    private final LogScrub scrub;
    private final PatchJournal journal;
    private final LogEraser eraser;
    private volatile IntConsumer onRot = number -> {};
    private final Map<String, SegmentedGroupLog> handles = new ConcurrentHashMap<>();

    private SegmentedNodeLog(
            LogIndex index, DurableFloor floor, NodeLogConfig config, Parts parts, NodeLogMetrics metrics)
            throws IOException {
        this.storage = parts.storage();
        this.logIndex = index;
        this.segments = index.segments;
        this.groups = index.groups;
        this.tail = new SegmentTail(config, storage, index, parts.opener(), metrics);
        tail.roll();
        this.floor = new FloorFollower(floor, parts.time());
        this.writer = new LogWriter(
                tail, this.floor, parts.time(), config.syncInterval().toNanos(), metrics, parts.onFailure());
        this.reclaimer = new Reclaimer(storage, index, writer, tail, number -> onRot.accept(number));
        this.rebuild = new IndexRebuild(config, storage, index, number -> onRot.accept(number));
        this.maintenance = new LogMaintenance(config, writer, index, rebuild, reclaimer, handles.values());
        this.journal = new PatchJournal(segments, storage, parts.opener());
        this.scrub = new LogScrub(storage, index, floor, journal);
        scrub.sweep();
        this.eraser = new LogEraser(
                storage,
                index,
                new LogEraser.Parts(writer, tail, maintenance, scrub, journal, number -> onRot.accept(number)));
    }

    /** What the log gets from outside, apart from its configuration. */
    record Parts(
            StorageId storage, TimeSource time, Consumer<NodeLogFailedException> onFailure, AppendFile.Opener opener) {}

    /**
     * Opens or makes the log of a storage; reads the segments that its index does not cover.
     *
     * @param onFailure told once, on one of the log's threads, when the log stops; it must not block. Damage that was found while
     *     reclaiming is a {@link NodeLogDamagedException} among the causes
     * @throws NodeLogDamagedException when what is there cannot be proved whole: the storage must be quarantined
     */
    public static SegmentedNodeLog open(
            NodeLogConfig config,
            StorageId storage,
            TimeSource time,
            MetricRegistry metrics,
            Consumer<NodeLogFailedException> onFailure) {
        AppendFile.Opener opener = DiskDefects.ACTIVE.map(DiskDefects::opener).orElse(AppendFile::open);
        return open(config, new Parts(storage, time, onFailure, opener), metrics);
    }

    static SegmentedNodeLog open(NodeLogConfig config, Parts parts, MetricRegistry registry) {
        Recovery.Recovered recovered = Recovery.recover(config, parts.storage());
        LogIndex index = recovered.index();
        Segments segments = index.segments;
        DurableFloor floor = recovered.floor();
        NodeLogMetrics metrics = new NodeLogMetrics(registry);
        metrics.size(segments::bytes, () -> segments.all().size());
        try {
            SegmentedNodeLog log = new SegmentedNodeLog(index, floor, config, parts, metrics);
            log.floor.start();
            log.writer.start();
            log.maintenance.start();
            return log;
        } catch (IOException failure) {
            closeAfter(failure, floor, index);
            throw new UncheckedIOException("node log: cannot create a segment in " + config.directory(), failure);
        }
    }

    private static void closeAfter(IOException failure, DurableFloor floor, LogIndex index) {
        index.close();
        try {
            floor.close();
        } catch (IOException second) {
            failure.addSuppressed(second);
        }
    }

    @Override
    public GroupLog group(String name) {
        Optional<GroupLog> known = find(name);
        if (known.isPresent()) {
            return known.get();
        }
        ByteBuffer text = StandardCharsets.UTF_8.encode(name);
        writer.write(true, end -> {
            if (groups.find(name).isEmpty()) {
                int number = groups.nextNumber();
                end.write(FrameType.GROUP, number, new LogRecord(LogRecord.Kind.NO_OP, 0, 0, text));
                groups.add(number, name);
            }
        });
        return find(name).orElseThrow();
    }

    @Override
    public Optional<GroupLog> find(String name) {
        return groups.find(name)
                .map(index -> handles.compute(
                        name,
                        (same, handle) -> handle != null && handle.index() == index
                                ? handle
                                : new SegmentedGroupLog(this, index, writer)));
    }

    @Override
    public List<String> groups() {
        return groups.all().stream().map(GroupIndex::name).sorted().toList();
    }

    /** Bytes that the log takes on disk. */
    public long bytesOnDisk() {
        return segments.bytes();
    }

    /** Why the log has stopped, if it has. */
    Optional<NodeLogFailedException> failure() {
        return writer.failure();
    }

    /** Who is told of a sealed segment that reclaiming found damaged; must not block. */
    public void onRot(IntConsumer listener) {
        onRot = listener;
    }

    /** From now on reclaiming asks this how far it may go. */
    public void reclaimUnder(ReclaimConditions conditions) {
        reclaimer.follow(conditions);
    }

    /** Bytes written to segments since the log was opened. */
    public long bytesWritten() {
        return tail.writtenBytes();
    }

    /** Bytes that the log index takes on disk. */
    public long indexBytesOnDisk() {
        return logIndex.database.bytesOnDisk();
    }

    /** Compacts the log index if retention has deleted most of it. Blocks for the disk. */
    public void compactIndex() {
        logIndex.database.compactIfWasteful();
    }

    /** Waits for the rebuild of a corrupt log index; returns whether the index can be used. */
    public boolean awaitIndex(Duration patience) throws InterruptedException {
        return rebuild.await(patience);
    }

    /** The log's own search for rot; good while the log is open. */
    public LogScrub scrub() {
        return scrub;
    }

    /** Overwrites what must not stay on disk; good while the log is open. */
    public LogEraser eraser() {
        return eraser;
    }

    @Override
    public Executor writer() {
        return writer;
    }

    @Override
    public LogActivity activity() {
        return writer.activity();
    }

    /** Writes down that a group is gone and forgets it. */
    void drop(GroupIndex index) {
        writer.write(true, end -> {
            if (groups.find(index.number()).isPresent()) {
                end.write(FrameType.DROP_GROUP, index.number(), 0, 0);
                groups.drop(index.number());
            }
        });
        handles.computeIfPresent(index.name(), (name, handle) -> handle.index() == index ? null : handle);
    }

    /** Reads a record of a group from its present place. */
    Optional<LogRecord> read(GroupIndex group, long index) {
        writer.failure().ifPresent(failed -> {
            throw new NodeLogFailedException(String.valueOf(failed.getMessage()), failed);
        });
        for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
            Optional<GroupIndex.Place> place = group.place(index);
            if (place.isEmpty()) {
                return Optional.empty();
            }
            Optional<LogRecord> record = readAt(group, index, place.get());
            if (record.isPresent()) {
                return record;
            }
        }
        throw damaged(group, index, group.position(index), "segment is gone");
    }

    private Optional<LogRecord> readAt(GroupIndex group, long index, GroupIndex.Place place) {
        tail.awaitWritten(place.position());
        Segment segment = segments.get(Positions.segment(place.position()));
        if (segment == null) {
            return Optional.empty();
        }
        ByteBuffer bytes = ByteBuffer.allocate(place.frameBytes());
        boolean valid;
        try {
            valid = readFrame(segment, bytes, place.position());
        } catch (ClosedChannelException | NoSuchFileException reclaimed) {
            return Optional.empty();
        } catch (IOException failure) {
            throw new UncheckedIOException(group.name() + ": cannot read index " + index, failure);
        }
        Frame frame = valid ? Frame.decode(bytes, 0) : null;
        // Since the place was looked up, a stub may have replaced the segment, or the record may have died and been
        // erased.
        if ((frame == null || frame.hasZeroPayload()) && group.position(index) != place.position()) {
            return Optional.empty();
        }
        if (frame == null) {
            if (journal.hasFailed()) {
                throw new NodeLogFailedException("node log: an erasure was interrupted; a restart finishes it");
            }
            throw damaged(group, index, place.position(), "checksum differs");
        }
        return Optional.of(checked(group, index, place, frame));
    }

    /** Whether the frame is valid. One that is not is read again, because it may have been half overwritten. */
    private boolean readFrame(Segment segment, ByteBuffer bytes, long position) throws IOException {
        segment.read(bytes, Positions.offset(position));
        if (Frame.fills(bytes, storage, position)) {
            return true;
        }
        segment.readStable(bytes.clear(), Positions.offset(position));
        return Frame.fills(bytes, storage, position);
    }

    private static LogRecord checked(GroupIndex group, long index, GroupIndex.Place place, Frame frame) {
        if (frame.group() != group.number() || frame.index() != index) {
            throw damaged(group, index, place.position(), "holds group " + frame.group() + " index " + frame.index());
        }
        return new LogRecord(frame.kind(), index, frame.term(), frame.payload());
    }

    private static NodeLogDamagedException damaged(GroupIndex group, long index, long position, String what) {
        return NodeLogDamagedException.at(
                Positions.segment(position),
                Positions.offset(position),
                "group " + group.name() + " index " + index + ": " + what);
    }

    /** One turn of reclaiming, now; for tests and for a disk that is getting full. */
    public void reclaim() {
        maintenance.reclaim();
    }

    @Override
    public void close() {
        maintenance.stop();
        writer.close();
        floor.close();
        logIndex.close();
    }

    /** See {@link GroupLog#open}. */
    Optional<RecordBytes> open(GroupIndex group, long index) {
        if (writer.failure().isPresent()) {
            return Optional.empty();
        }
        return group.place(index).flatMap(place -> {
            tail.awaitWritten(place.position());
            Segment segment = segments.get(Positions.segment(place.position()));
            return segment == null
                    ? Optional.empty()
                    : FramePayload.open(
                            segment, Positions.offset(place.position()), place.frameBytes(), group.number(), index);
        });
    }
}

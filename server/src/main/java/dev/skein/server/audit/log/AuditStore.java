package dev.skein.server.audit.log;

import dev.skein.core.Directories;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AuditEntry;
import dev.skein.proto.admin.v1.AuditHoldings;
import dev.skein.proto.admin.v1.ReadAuditResponse;
import dev.skein.proto.admin.v1.SyncAuditResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A node's copy of the audit log: the entries of all nodes, in order of arrival, in files of a bounded total size.
 * Memory holds only a summary of each file. Owned by the audit thread.
 *
 * <p>A file is named {@code NUMBER-DROPPED.log}. DROPPED is the time up to which entries had been dropped when it was
 * created. Entries up to that time are not taken back, or nodes would pass their oldest ones around for ever.
 */
final class AuditStore {

    /** A file is read whole. */
    private static final int SEGMENT_BYTES_MAX = 1 << 20;

    /** A small log has smaller files, so that it loses little with each one that is dropped. */
    private static final int SEGMENTS_MIN = 64;

    private static final int SYNC_BYTES_MAX = 256 << 10;
    private static final Pattern NAME = Pattern.compile("(\\d{10})-(\\d{1,18})\\.log");

    private final Path directory;
    private final long bytesMax;
    private final long segmentBytes;
    private final TimeSource time;
    private final Deque<AuditSegment> segments = new ArrayDeque<>();
    private long lastNumber;
    private long droppedThroughMs;

    /** Opens the directory, which is created if it is missing. */
    AuditStore(Path directory, long bytesMax, TimeSource time) throws IOException {
        this.directory = Directories.create(directory);
        this.bytesMax = bytesMax;
        this.segmentBytes = Math.min(SEGMENT_BYTES_MAX, bytesMax / SEGMENTS_MIN);
        this.time = time;
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.sorted().toList()) {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                if (name.matches()) {
                    lastNumber = Long.parseLong(name.group(1));
                    droppedThroughMs = Long.parseLong(name.group(2));
                    segments.addLast(new AuditSegment(file));
                    segments.getLast().read();
                }
            }
        }
    }

    /** Durably adds the entries that are new here. */
    void add(List<AuditEntry> entries) throws IOException {
        EntrySet taken = new EntrySet();
        List<AuditEntry> added = new ArrayList<>();
        for (AuditEntry entry : entries) {
            if (!taken.contains(entry)
                    && segments.stream().noneMatch(each -> each.entries().contains(entry))) {
                taken.add(entry);
                added.add(entry);
            }
        }
        if (added.isEmpty()) {
            return;
        }
        int obsolete = segments.isEmpty() || segments.getLast().bytes() >= segmentBytes ? roll() : 0;
        segments.getLast().append(added);
        for (int i = 0; i < obsolete; i++) {
            segments.getFirst().delete();
            segments.removeFirst();
        }
    }

    AuditHoldings holdings() {
        EntrySet all = new EntrySet();
        segments.forEach(segment -> all.addAll(segment.entries()));
        return AuditHoldings.newBuilder()
                .addAllRanges(all.ranges())
                .setDroppedThroughMs(droppedThroughMs)
                .build();
    }

    /** Some of the entries that another node lacks, earliest arrivals first. */
    SyncAuditResponse missingFrom(AuditHoldings other) throws IOException {
        EntrySet held = EntrySet.of(other.getRangesList());
        SyncAuditResponse.Builder response = SyncAuditResponse.newBuilder();
        long bytes = 0;
        for (AuditSegment segment : segments) {
            if (segment.newestMs() <= other.getDroppedThroughMs() || held.containsAll(segment.entries())) {
                continue;
            }
            for (AuditEntry entry : segment.read()) {
                if (entry.getRecord().getTimeMs() > other.getDroppedThroughMs() && !held.contains(entry)) {
                    if (bytes >= SYNC_BYTES_MAX) {
                        return response.setMore(true).build();
                    }
                    response.addEntries(entry);
                    bytes += entry.getSerializedSize();
                }
            }
        }
        return response.build();
    }

    ReadAuditResponse read(AuditSearch search) throws IOException {
        for (Iterator<AuditSegment> newestFirst = segments.descendingIterator(); newestFirst.hasNext(); ) {
            AuditSegment segment = newestFirst.next();
            if (search.needs(segment.oldestMs(), segment.newestMs())) {
                segment.read().forEach(entry -> search.offer(entry.getRecord()));
            }
        }
        return search.page().setDroppedThroughMs(droppedThroughMs).build();
    }

    /** Begins a file. Returns how many of the oldest files to delete once it is durable. */
    private int roll() {
        long excess = segments.stream().mapToLong(AuditSegment::bytes).sum() + segmentBytes - bytesMax;
        int obsolete = 0;
        for (Iterator<AuditSegment> oldestFirst = segments.iterator(); excess > 0; obsolete++) {
            AuditSegment segment = oldestFirst.next();
            excess -= segment.bytes();
            // One node's wrong clock must not make this node refuse all entries up to a future time.
            droppedThroughMs = Math.max(droppedThroughMs, Math.min(segment.newestMs(), time.wallMillis()));
        }
        String name = String.format(Locale.ROOT, "%010d-%d.log", ++lastNumber, droppedThroughMs);
        segments.addLast(new AuditSegment(directory.resolve(name)));
        return obsolete;
    }
}

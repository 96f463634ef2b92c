package dev.skein.replication.nodelog.patch;

import com.google.protobuf.ByteString;
import dev.skein.core.Directories;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.datadir.AppendFile;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.segment.Positions;
import dev.skein.replication.nodelog.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A redo journal for patches of segments. Overwriting a frame changes its payload and its checksum, which a crash may
 * separate. So the patches are first made durable in the journal, then applied and synced, and then the journal is
 * deleted. A start applies a complete journal again, and deletes an incomplete one, of which nothing was applied.
 *
 * <p>Format: for each patch its position (u64), number of bytes (u32), number of zeros (u32) and the bytes; then a
 * CRC32C of the storage id and all patches.
 */
public final class PatchJournal {

    public static final String NAME = "erasure.journal";

    private static final Logger LOG = LoggerFactory.getLogger(PatchJournal.class);
    private static final int PATCH_HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** Patches less than a page apart are joined into writes of about this size. */
    private static final int WRITE_BYTES = 256 << 10;

    private static final int PAGE_BYTES = 4 << 10;

    private final Segments segments;
    private final StorageId storage;
    private final AppendFile.Opener opener;
    private final Path path;
    private volatile boolean failed;

    public PatchJournal(Segments segments, StorageId storage, AppendFile.Opener opener) {
        this.segments = segments;
        this.storage = storage;
        this.opener = opener;
        this.path = segments.directory().resolve(NAME);
    }

    /**
     * Durably applies patches.
     *
     * @throws IOException if that failed; unless the journal {@linkplain #hasFailed has failed}, nothing has changed
     */
    public void overwrite(List<Patch> patches) throws IOException {
        if (failed) {
            throw new IOException("an earlier erasure was interrupted");
        }
        try {
            write(patches);
        } catch (IOException notWritten) {
            finish(List.of());
            throw notWritten;
        }
        finish(patches);
    }

    /** Whether a journal was left behind. Frames may be torn then, and only a restart may use the log again. */
    public boolean hasFailed() {
        return failed;
    }

    private void finish(List<Patch> patches) throws IOException {
        try {
            apply(patches);
        } catch (IOException interrupted) {
            failed = true;
            throw interrupted;
        }
    }

    private void write(List<Patch> patches) throws IOException {
        int size = patches.stream()
                .mapToInt(patch -> PATCH_HEADER_BYTES + patch.bytes().size())
                .sum();
        ByteBuffer content = ByteBuffer.allocate(size + Integer.BYTES);
        for (Patch patch : patches) {
            content.putLong(patch.position()).putInt(patch.bytes().size()).putInt(patch.zeros());
            patch.bytes().copyTo(content);
        }
        content.putInt(checksum(content.slice(0, size)));
        try (AppendFile file = opener.open(path)) {
            file.write(content.flip(), 0);
            file.force();
        }
        Directories.sync(segments.directory());
    }

    private void apply(List<Patch> patches) throws IOException {
        Map<Integer, List<Patch>> bySegment = patches.stream()
                .sorted(Comparator.comparingLong(Patch::position))
                .collect(Collectors.groupingBy(
                        patch -> Positions.segment(patch.position()), TreeMap::new, Collectors.toList()));
        for (Map.Entry<Integer, List<Patch>> each : bySegment.entrySet()) {
            Segment segment = segments.get(each.getKey());
            // A segment that was lost or truncated is left for recovery to report.
            if (segment != null && endOf(each.getValue()) <= segment.bytes()) {
                apply(segment, each.getValue());
            }
        }
        // Durably: the patches must not be applied again to a segment that has changed since.
        Files.deleteIfExists(path);
        Directories.sync(segments.directory());
    }

    private static long endOf(List<Patch> sorted) {
        return Positions.offset(sorted.getLast().end());
    }

    private void apply(Segment segment, List<Patch> sorted) throws IOException {
        try (AppendFile file = opener.open(segment.path())) {
            segment.beginOverwrite();
            try {
                for (int from = 0; from < sorted.size(); ) {
                    from = writeNearby(segment, file, sorted, from);
                }
            } catch (IOException torn) {
                // Before a waiting reader takes the torn frame for corruption.
                failed = true;
                throw torn;
            } finally {
                segment.endOverwrite();
            }
            file.force();
        }
    }

    /**
     * Writes one patch together with those that follow it closely, which saves a system call per message. Returns the
     * next one to write.
     */
    private static int writeNearby(Segment segment, AppendFile file, List<Patch> sorted, int from) throws IOException {
        long start = sorted.get(from).position();
        long end = sorted.get(from).end();
        int to = from + 1;
        while (to < sorted.size() && end - start < WRITE_BYTES && sorted.get(to).position() - end < PAGE_BYTES) {
            end = sorted.get(to++).end();
        }
        ByteBuffer bytes = ByteBuffer.allocate((int) (end - start));
        segment.read(bytes, Positions.offset(start));
        if (bytes.hasRemaining()) {
            throw new IOException(segment.path() + ": shorter than its size");
        }
        for (Patch patch : sorted.subList(from, to)) {
            patch.bytes().copyTo(bytes.position((int) (patch.position() - start)));
            Arrays.fill(bytes.array(), bytes.position(), bytes.position() + patch.zeros(), (byte) 0);
        }
        file.write(bytes.clear(), Positions.offset(start));
        return to;
    }

    /** Finishes what an earlier process left. Called before any segment is read. */
    public void recover() throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        List<Patch> patches = decode(ByteBuffer.wrap(Files.readAllBytes(path)));
        LOG.info("node log: finishing an interrupted erasure of {} ranges", patches.size());
        try {
            apply(patches);
        } finally {
            segments.all().forEach(Segment::reopen);
        }
    }

    /** Empty for an incomplete journal. */
    private List<Patch> decode(ByteBuffer content) {
        int size = content.limit() - Integer.BYTES;
        List<Patch> patches = new ArrayList<>();
        if (size < 0 || content.getInt(size) != checksum(content.slice(0, size))) {
            return patches;
        }
        while (content.position() < size) {
            long position = content.getLong();
            int bytes = content.getInt();
            int zeros = content.getInt();
            patches.add(new Patch(position, ByteString.copyFrom(content, bytes), zeros));
        }
        return patches;
    }

    private int checksum(ByteBuffer patches) {
        return Crc32c.of(ByteBuffer.wrap(storage.bytes()), patches);
    }
}

package dev.skein.replication.nodelog.patch;

import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.disk.DurableFiles;
import dev.skein.replication.nodelog.StorageId;
import dev.skein.replication.nodelog.index.Segments;
import dev.skein.replication.nodelog.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The file that spares a start from searching all segments for dead records that were not erased. For each segment it
 * holds the number of dead bytes at which all dead records were erased. A segment that has another number at start is
 * searched again, so a stale, corrupt or missing file only costs time.
 *
 * <p>Format: pairs of segment number (u32) and dead bytes (u64); then a CRC32C of the storage id and all pairs.
 */
public final class ErasedSegments {

    public static final String NAME = "erased";

    private static final int PAIR_BYTES = Integer.BYTES + Long.BYTES;

    private final Segments segments;
    private final StorageId storage;
    private final Path path;
    private final Map<Integer, Long> erased = new HashMap<>();
    private boolean changed;

    public ErasedSegments(Segments segments, StorageId storage) {
        this.segments = segments;
        this.storage = storage;
        this.path = segments.directory().resolve(NAME);
    }

    /** Tells each segment of a log that was just recovered whether it must be searched. */
    public void load() throws IOException {
        ByteBuffer content = ByteBuffer.wrap(Files.exists(path) ? Files.readAllBytes(path) : new byte[0]);
        int size = content.limit() - Integer.BYTES;
        if (size >= 0 && size % PAIR_BYTES == 0 && content.getInt(size) == checksum(content.slice(0, size))) {
            while (content.position() < size) {
                erased.put(content.getInt(), content.getLong());
            }
        }
        for (Segment segment : segments.all()) {
            segment.unerased().take();
            if (segment.deadBytes() > 0 && segment.deadBytes() != erased.getOrDefault(segment.number(), 0L)) {
                segment.unerased().addAll();
            }
        }
    }

    /** All records are erased that were dead when the segment had this many dead bytes. */
    public void erased(Segment segment, long deadBytes) {
        erased.put(segment.number(), deadBytes);
        changed = true;
    }

    /** Writes the file if anything has changed. */
    public void save() throws IOException {
        if (!changed) {
            return;
        }
        erased.keySet().removeIf(number -> segments.get(number) == null);
        ByteBuffer content = ByteBuffer.allocate(erased.size() * PAIR_BYTES + Integer.BYTES);
        erased.forEach((number, deadBytes) -> content.putInt(number).putLong(deadBytes));
        content.putInt(checksum(content.slice(0, content.position())));
        DurableFiles.write(path, content.array());
        changed = false;
    }

    private int checksum(ByteBuffer pairs) {
        return Crc32c.of(ByteBuffer.wrap(storage.bytes()), pairs);
    }
}

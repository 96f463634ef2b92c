package dev.skein.server.audit.log;

import dev.skein.core.Directories;
import dev.skein.proto.admin.v1.AuditEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One file of the audit log, and a summary of its content. The file is a series of frames: a length of four bytes, a
 * CRC32C of four bytes, and an {@link AuditEntry}. A reader skips torn and corrupt frames. Not thread-safe.
 */
final class AuditSegment {

    private static final Logger log = LoggerFactory.getLogger(AuditSegment.class);
    private static final int HEADER_BYTES = 8;
    private static final int ENTRY_BYTES_MAX = 16 << 10;

    private final Path file;
    private EntrySet entries = new EntrySet();
    private long bytes;
    private long oldestMs = Long.MAX_VALUE;
    private long newestMs;
    private int damagedBytes;

    AuditSegment(Path file) {
        this.file = file;
    }

    /** Appends and syncs. After a failure, the next append overwrites what this one wrote. */
    void append(List<AuditEntry> added) throws IOException {
        ByteBuffer frames = ByteBuffer.allocate(added.stream()
                .mapToInt(entry -> HEADER_BYTES + entry.getSerializedSize())
                .sum());
        for (AuditEntry entry : added) {
            byte[] encoded = entry.toByteArray();
            frames.putInt(encoded.length)
                    .putInt(checksum(encoded, 0, encoded.length))
                    .put(encoded);
        }
        frames.flip();
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (frames.hasRemaining()) {
                channel.write(frames, bytes + frames.position());
            }
            channel.force(true);
        }
        if (bytes == 0) {
            Directories.sync(file.resolveSibling("."));
        }
        bytes += frames.limit();
        added.forEach(this::summarize);
    }

    /** Reads all intact entries. The summary then lists only those, so that peers replace the others. */
    List<AuditEntry> read() throws IOException {
        byte[] content = Files.exists(file) ? Files.readAllBytes(file) : new byte[0];
        List<AuditEntry> intact = new ArrayList<>();
        int damaged = 0;
        for (int at = 0; at < content.length; ) {
            int length = intactLength(content, at);
            if (length == 0) {
                damaged++;
                at++;
            } else {
                intact.add(AuditEntry.parser().parseFrom(content, at + HEADER_BYTES, length));
                at += HEADER_BYTES + length;
            }
        }
        if (damaged > damagedBytes) {
            log.warn(
                    "{}: skipped {} torn or corrupt bytes; missing records are fetched from other nodes",
                    file,
                    damaged);
        }
        damagedBytes = damaged;
        bytes = content.length;
        entries = new EntrySet();
        intact.forEach(this::summarize);
        return intact;
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    EntrySet entries() {
        return entries;
    }

    long bytes() {
        return bytes;
    }

    long oldestMs() {
        return oldestMs;
    }

    long newestMs() {
        return newestMs;
    }

    private void summarize(AuditEntry entry) {
        entries.add(entry);
        oldestMs = Math.min(oldestMs, entry.getRecord().getTimeMs());
        newestMs = Math.max(newestMs, entry.getRecord().getTimeMs());
    }

    /** The length of the entry whose frame starts here; 0 if no intact one does. */
    private static int intactLength(byte[] content, int at) {
        int available = Math.min(ENTRY_BYTES_MAX, content.length - at - HEADER_BYTES);
        if (available <= 0) {
            return 0;
        }
        ByteBuffer header = ByteBuffer.wrap(content, at, HEADER_BYTES);
        int length = header.getInt();
        return length > 0 && length <= available && header.getInt() == checksum(content, at + HEADER_BYTES, length)
                ? length
                : 0;
    }

    private static int checksum(byte[] content, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(content, offset, length);
        return (int) crc.getValue();
    }
}

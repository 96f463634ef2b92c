package dev.skein.backup.internal.format;

import dev.skein.backup.store.ObjectStore;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;

/** Writes a file as {@link Part}s. It never deletes one, because another writer may build on it. */
final class PartWriter implements BackupFile.Sink {
    /** What a writer holds in memory, and what an interruption loses. */
    private static final int PART_BYTES = 4 << 20;

    private final ObjectStore store;
    private final String file;
    private final Deque<Part> written;
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();
    private FileDigest end;

    PartWriter(ObjectStore store, String file, Collection<Part> written) {
        this.store = store;
        this.file = file;
        this.written = new ArrayDeque<>(written);
        this.end = stored();
    }

    @Override
    public void append(FileDigest digest, ByteBuffer... pieces) throws IOException {
        for (ByteBuffer piece : pieces) {
            pending.write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
        }
        end = digest;
        if (pending.size() >= PART_BYTES) {
            sync();
        }
    }

    @Override
    public void truncate(FileDigest prefix) throws IOException {
        Part cut = null;
        while (stored().getBytes() > prefix.getBytes()) {
            cut = written.removeLast();
        }
        int kept = (int) (prefix.getBytes() - stored().getBytes());
        byte[] bytes = cut == null || kept == 0 ? pending.toByteArray() : store.read(cut.key(), 0, kept);
        if (bytes.length < kept) {
            throw new IOException("a stored part is truncated");
        }
        pending.reset();
        pending.write(bytes, 0, kept);
        end = prefix;
    }

    @Override
    public void sync() throws IOException {
        if (pending.size() > 0) {
            Part part = new Part(file, stored(), end);
            store.write(part.key(), pending.toByteArray());
            written.add(part);
            pending.reset();
        }
    }

    @Override
    public void close() {}

    private FileDigest stored() {
        return written.isEmpty() ? Part.START : written.getLast().to();
    }
}

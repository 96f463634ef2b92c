package dev.skein.backup.internal.format;

import dev.skein.backup.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.NavigableMap;

/** Reads a file from its {@link Part}s. It reads ahead in proportion to the blocks, which are small with many shards. */
final class PartReader implements BackupFile.Source {
    private static final int AHEAD_BYTES_MIN = 32 << 10;
    private static final int AHEAD_BLOCKS = 8;

    /** A restore reads all shards of a namespace at once. */
    private static final int AHEAD_BYTES_MAX = 256 << 10;

    /** Reads like {@link ObjectStore#read}. */
    interface Ranges {
        byte[] read(Part part, long offset, int length) throws IOException;
    }

    private final Ranges ranges;
    private final NavigableMap<Long, Part> parts;
    private byte[] window = {};
    private long windowStart;

    PartReader(Ranges ranges, NavigableMap<Long, Part> parts) {
        this.ranges = ranges;
        this.parts = parts;
    }

    @Override
    public long size() {
        return parts.lastEntry().getValue().to().getBytes();
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        if (position >= size()) {
            return -1;
        }
        long aheadBytes =
                Math.max(AHEAD_BYTES_MIN, Math.min(AHEAD_BYTES_MAX, (long) AHEAD_BLOCKS * target.remaining()));
        if (position < windowStart || position >= windowStart + window.length) {
            Part part = parts.floorEntry(position).getValue();
            window = ranges.read(part, position - part.from().getBytes(), (int)
                    Math.min(target.remaining() + aheadBytes, part.to().getBytes() - position));
            windowStart = position;
        }
        int offset = (int) (position - windowStart);
        int length = Math.min(target.remaining(), window.length - offset);
        target.put(window, offset, length);
        return length == 0 ? -1 : length;
    }

    /** The parts that it reads, in order. */
    Collection<Part> parts() {
        return parts.values();
    }

    @Override
    public void close() {}
}

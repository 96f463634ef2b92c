package dev.skein.replication.nodelog;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One segment file as readers see it. Thread-safe; the channel is opened by the first read. */
final class Segment {

    /** The suffix of a file that is being written to replace a segment. */
    static final String UNFINISHED = ".repair";

    private final int number;
    private final Path path;
    private final DiskFault fault;
    private final AtomicLong live = new AtomicLong();
    private final AtomicLong dead = new AtomicLong();
    private final Consumer<Segment> onOpen;
    private volatile @Nullable SegmentStub stub;
    private volatile @Nullable Usage saved;
    private volatile long bytes;
    private boolean closed;
    private @Nullable FileChannel channel;

    /** Size of a segment, and the bytes of its records that are still needed and that no longer are. */
    record Usage(long bytes, long live, long dead) {}

    Segment(int number, Path path, long bytes) {
        this(number, path, bytes, opened -> {});
    }

    /** A segment that reports each time it has opened its file. */
    Segment(int number, Path path, long bytes, Consumer<Segment> onOpen) {
        this.onOpen = onOpen;
        this.number = number;
        this.path = path;
        this.fault = DiskFault.below(path);
        this.bytes = bytes;
    }

    int number() {
        return number;
    }

    Path path() {
        return path;
    }

    /** Bytes used; of the segment being written those given to the file so far. */
    long bytes() {
        return bytes;
    }

    void bytes(long used) {
        bytes = used;
    }

    long liveBytes() {
        return live.get();
    }

    long deadBytes() {
        return dead.get();
    }

    void keep(int frameBytes) {
        live.addAndGet(frameBytes);
    }

    void release(int frameBytes) {
        live.addAndGet(-frameBytes);
        dead.addAndGet(frameBytes);
    }

    Usage usage() {
        return new Usage(bytes, live.get(), dead.get());
    }

    /** Whether the log index has this usage. */
    boolean isSavedAs(Usage usage) {
        return usage.equals(saved);
    }

    boolean isSavedAsStub() {
        Usage usage = saved;
        return usage != null && usage.bytes() == SegmentStub.BYTES;
    }

    void savedAs(Usage usage) {
        saved = usage;
    }

    /** Takes over what the log index has; the size stays that of the file. */
    void restore(Usage usage) {
        live.set(usage.live());
        dead.set(usage.dead());
        saved = usage;
    }

    Optional<SegmentStub> stub() {
        return Optional.ofNullable(stub);
    }

    /** The file is a stub now. */
    void replacedBy(SegmentStub present) {
        stub = present;
        bytes = SegmentStub.BYTES;
        dead.set(0);
        reopen();
    }

    /**
     * Fills the buffer from an offset, as far as the file goes. An interrupt does not disturb other readers: it would close the
     * channel they share, so it waits until the bytes are here.
     *
     * @throws ClosedChannelException when the segment has been deleted
     */
    void read(ByteBuffer target, long offset) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            while (!readOnce(target, offset)) {
                interrupted |= Thread.interrupted();
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private boolean readOnce(ByteBuffer target, long offset) throws IOException {
        FileChannel source = open();
        fault.beforeRead(path);
        int start = target.position();
        try {
            while (target.hasRemaining()) {
                if (source.read(target, offset + target.position() - start) < 0) {
                    break;
                }
            }
            return true;
        } catch (ClosedChannelException interruptedOrDeleted) {
            target.position(start);
            return false;
        }
    }

    private FileChannel open() throws IOException {
        FileChannel opened;
        synchronized (this) {
            if (closed) {
                throw new ClosedChannelException();
            }
            if (channel != null && channel.isOpen()) {
                return channel;
            }
            opened = FileChannel.open(path, StandardOpenOption.READ);
            channel = opened;
        }
        // Outside the monitor: it may close another segment's file.
        onOpen.accept(this);
        return opened;
    }

    /** Closes the file; the next read opens whatever has its name then. */
    synchronized void reopen() {
        closeChannel();
        channel = null;
    }

    /** No more reads. */
    synchronized void close() {
        closed = true;
        closeChannel();
    }

    private void closeChannel() {
        if (channel != null) {
            try {
                channel.close();
            } catch (IOException onlyRead) {
                // Nothing was written through this channel.
            }
        }
    }
}

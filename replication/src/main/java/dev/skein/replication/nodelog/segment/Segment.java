package dev.skein.replication.nodelog.segment;

import dev.skein.replication.nodelog.datadir.DiskFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One segment file as readers see it. Thread-safe; the channel is opened by the first read. */
public final class Segment {

    /** The suffix of a file that is being written to replace a segment. */
    public static final String UNFINISHED = ".repair";

    private final int number;
    private final Path path;
    private final DiskFault fault;
    private final AtomicLong live = new AtomicLong();
    private final AtomicLong dead = new AtomicLong();
    private final UnerasedRecords unerased = new UnerasedRecords();
    private final ReentrantLock overwriting = new ReentrantLock();
    private final Consumer<Segment> onOpen;
    private volatile @Nullable SegmentStub stub;
    private volatile @Nullable Usage saved;
    private volatile long bytes;
    private boolean closed;
    private @Nullable FileChannel channel;

    /** Size of a segment, and the bytes of its records that are still needed and that no longer are. */
    public record Usage(long bytes, long live, long dead) {}

    public Segment(int number, Path path, long bytes) {
        this(number, path, bytes, opened -> {});
    }

    /** A segment that reports each time it has opened its file. */
    public Segment(int number, Path path, long bytes, Consumer<Segment> onOpen) {
        this.onOpen = onOpen;
        this.number = number;
        this.path = path;
        this.fault = DiskFault.below(path);
        this.bytes = bytes;
    }

    public int number() {
        return number;
    }

    public Path path() {
        return path;
    }

    /** Bytes used; of the segment being written those given to the file so far. */
    public long bytes() {
        return bytes;
    }

    public void bytes(long used) {
        bytes = used;
    }

    public long liveBytes() {
        return live.get();
    }

    public long deadBytes() {
        return dead.get();
    }

    public void keep(int frameBytes) {
        live.addAndGet(frameBytes);
    }

    public void release(long offset, int frameBytes) {
        // Before the count: erasure takes the count first.
        unerased.add(offset);
        live.addAndGet(-frameBytes);
        dead.addAndGet(frameBytes);
    }

    public UnerasedRecords unerased() {
        return unerased;
    }

    /** Until {@link #endOverwrite}, a plain read may see a frame that is half old and half new. */
    public void beginOverwrite() {
        overwriting.lock();
    }

    public void endOverwrite() {
        overwriting.unlock();
    }

    /** Like {@link #read}, but waits for frames that are being overwritten. */
    public void readStable(ByteBuffer target, long offset) throws IOException {
        overwriting.lock();
        try {
            read(target, offset);
        } finally {
            overwriting.unlock();
        }
    }

    public Usage usage() {
        return new Usage(bytes, live.get(), dead.get());
    }

    /** Whether the log index has this usage. */
    public boolean isSavedAs(Usage usage) {
        return usage.equals(saved);
    }

    public boolean isSavedAsStub() {
        Usage usage = saved;
        return usage != null && usage.bytes() == SegmentStub.BYTES;
    }

    public void savedAs(Usage usage) {
        saved = usage;
    }

    /** Takes over what the log index has; the size stays that of the file. */
    public void restore(Usage usage) {
        live.set(usage.live());
        dead.set(usage.dead());
        saved = usage;
    }

    public Optional<SegmentStub> stub() {
        return Optional.ofNullable(stub);
    }

    /** The file is a stub now. */
    public void replacedBy(SegmentStub present) {
        stub = present;
        bytes = SegmentStub.BYTES;
        dead.set(0);
        unerased.take();
        reopen();
    }

    /**
     * Fills the buffer from an offset, as far as the file goes. An interrupt does not disturb other readers: it would close the
     * channel they share, so it waits until the bytes are here.
     *
     * @throws ClosedChannelException when the segment has been deleted
     */
    public void read(ByteBuffer target, long offset) throws IOException {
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
    public synchronized void reopen() {
        closeChannel();
        channel = null;
    }

    /** No more reads. */
    public synchronized void close() {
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

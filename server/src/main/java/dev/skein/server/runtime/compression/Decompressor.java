package dev.skein.server.runtime.compression;

import com.github.luben.zstd.ZstdDirectBufferDecompressingStreamNoFinalizer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The receiving end of a Zstandard stream. It passes its output on in small pieces, so the limits of HTTP/2 and gRPC
 * apply as on any other connection. It holds native memory until it is closed. Not thread-safe.
 */
final class Decompressor implements AutoCloseable {

    /** The history that a sender may ask for: 1 MiB. Exceeded: the stream is refused. */
    static final int WINDOW_LOG_MAX = 20;

    /**
     * Output from one read of the socket. A sender cannot get there: gRPC's flow-control window is at most 8 MiB.
     * Reached: the stream is refused, so that it cannot occupy the event loop.
     */
    static final int OUTPUT_BYTES_MAX = 32 << 20;

    private static final int SOURCE_BYTES = 16 << 10;
    private static final int TARGET_BYTES = 32 << 10;

    private final ByteBufAllocator allocator;
    private final ByteBuf memory;
    private final ByteBuffer source;
    private final ByteBuffer target;
    private ZstdDirectBufferDecompressingStreamNoFinalizer zstd;
    private boolean closed;

    Decompressor(ByteBufAllocator allocator) throws IOException {
        this.allocator = allocator;
        memory = allocator.directBuffer(SOURCE_BYTES + TARGET_BYTES);
        source = memory.nioBuffer(0, SOURCE_BYTES);
        target = memory.nioBuffer(SOURCE_BYTES, TARGET_BYTES);
        zstd = open(source);
    }

    private static ZstdDirectBufferDecompressingStreamNoFinalizer open(ByteBuffer source) throws IOException {
        var stream = new ZstdDirectBufferDecompressingStreamNoFinalizer(source);
        stream.setLongMax(WINDOW_LOG_MAX);
        return stream;
    }

    /**
     * Reads all of the input, which may end anywhere in the stream.
     *
     * @param output owns the buffers that it gets, and may close this decompressor
     * @return the bytes of output
     * @throws IOException if the stream is corrupt or exceeds a limit
     */
    long decompress(ByteBuf input, Consumer<ByteBuf> output) throws IOException {
        long total = 0;
        while (input.isReadable() && !closed) {
            input.readBytes(source.clear().limit(Math.min(SOURCE_BYTES, input.readableBytes())));
            source.flip();
            int length;
            do {
                length = next();
                total += length;
                checkOutput(total);
                if (length > 0) {
                    // A copy of the exact size, because gRPC may keep it for long.
                    output.accept(allocator.directBuffer(length).writeBytes(target.flip()));
                }
            } while (!closed && (source.hasRemaining() || length == TARGET_BYTES));
        }
        return total;
    }

    static void checkOutput(long bytes) throws IOException {
        if (bytes > OUTPUT_BYTES_MAX) {
            throw new IOException(
                    "decompressed bytes of one read: " + bytes + " (expected: at most " + OUTPUT_BYTES_MAX + ")");
        }
    }

    private int next() throws IOException {
        if (!zstd.hasRemaining()) {
            // The library reads no further once its input has ended together with a Zstandard frame.
            zstd.close();
            zstd = open(source);
        }
        return zstd.read(target.clear());
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            zstd.close();
            memory.release();
        }
    }
}

package dev.skein.server.runtime.compression;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/**
 * The sending end of a Zstandard stream. It holds native memory until it is closed. Not thread-safe.
 *
 * <p>Most connections carry only gossip or responses, so a stream begins with a history of 32 KiB, which takes about
 * 250 KiB at both ends together. Once it is busy, it changes for good to 1 MiB, which takes about 4 MiB and makes chat
 * 15 % smaller.
 */
final class Compressor implements AutoCloseable {

    /** A stream is busy once it carries this much in one period. Gossip carries about a tenth. */
    static final int BUSY_BYTES = 256 << 10;

    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final int LEVEL = 3;

    /** Room for the frame header and for block headers, which is all that incompressible input gains. */
    private static final int HEADERS_BYTES = 64;

    private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(LEVEL);
    private boolean busy;
    private long periodStartNanos;
    private long periodBytes;

    Compressor(long nowNanos) {
        periodStartNanos = nowNanos;
        zstd.setWindowLog(15).setHashLog(13).setChainLog(12);
    }

    /** Compresses a direct buffer, so that the receiver can decompress all of it without waiting for more. */
    ByteBuf compress(ByteBuf input, ByteBufAllocator allocator, long nowNanos) {
        if (busy || count(input.readableBytes(), nowNanos) < BUSY_BYTES) {
            return compress(input.nioBuffer(), allocator, EndDirective.FLUSH);
        }
        // The window can change only between two Zstandard frames.
        ByteBuf output = compress(input.nioBuffer(), allocator, EndDirective.END);
        zstd.setWindowLog(Decompressor.WINDOW_LOG_MAX).setHashLog(17).setChainLog(16);
        busy = true;
        return output;
    }

    private long count(int bytes, long nowNanos) {
        if (nowNanos - periodStartNanos > PERIOD_NANOS) {
            periodStartNanos = nowNanos;
            periodBytes = 0;
        }
        periodBytes += bytes;
        return periodBytes;
    }

    private ByteBuf compress(ByteBuffer source, ByteBufAllocator allocator, EndDirective directive) {
        ByteBuf output = allocator.directBuffer(source.remaining() + HEADERS_BYTES);
        try {
            for (boolean done = false; !done; ) {
                output.ensureWritable(HEADERS_BYTES);
                ByteBuffer target = output.nioBuffer(output.writerIndex(), output.writableBytes());
                done = zstd.compressDirectByteBufferStream(target, source, directive) && !source.hasRemaining();
                output.writerIndex(output.writerIndex() + target.position());
            }
            return output.retain();
        } finally {
            output.release();
        }
    }

    @Override
    public void close() {
        zstd.close();
    }
}

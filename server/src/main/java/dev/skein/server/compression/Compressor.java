package dev.skein.server.compression;

import com.github.luben.zstd.EndDirective;
import com.github.luben.zstd.ZstdCompressCtx;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;

/** The sending end of a Zstandard stream. It holds native memory until it is closed. Not thread-safe. */
final class Compressor implements AutoCloseable {

    private static final int LEVEL = 3;

    /** A history of 256 KiB. With the two tables below and the library's buffers, the state takes under 1.5 MiB. */
    private static final int WINDOW_LOG = 18;

    private static final int HASH_LOG = 16;
    private static final int CHAIN_LOG = 15;

    /** Room for the frame header and for block headers, which is all that incompressible input gains. */
    private static final int HEADERS_BYTES = 64;

    private final ZstdCompressCtx zstd = new ZstdCompressCtx()
            .setLevel(LEVEL)
            .setWindowLog(WINDOW_LOG)
            .setHashLog(HASH_LOG)
            .setChainLog(CHAIN_LOG);

    /** Compresses a direct buffer, so that the receiver can decompress all of it without waiting for more. */
    ByteBuf compress(ByteBuf input, ByteBufAllocator allocator) {
        ByteBuffer source = input.nioBuffer();
        ByteBuf output = allocator.directBuffer(source.remaining() + HEADERS_BYTES);
        try {
            for (boolean flushed = false; !flushed; ) {
                output.ensureWritable(HEADERS_BYTES);
                ByteBuffer target = output.nioBuffer(output.writerIndex(), output.writableBytes());
                flushed = zstd.compressDirectByteBufferStream(target, source, EndDirective.FLUSH)
                        && !source.hasRemaining();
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

package dev.skein.server.runtime.compression;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.function.Consumer;

/** Writes record headers, and reads the records of one connection; the package has the format. Not thread-safe. */
final class Records {

    private static final int HEADER_BYTES_MAX = 4;

    private int header;
    private int headerBytes;
    private int bodyBytesLeft;
    private boolean literal;

    static ByteBuf header(int length, boolean literal) {
        ByteBuf bytes = Unpooled.buffer(HEADER_BYTES_MAX, HEADER_BYTES_MAX);
        int rest = length << 1 | (literal ? 1 : 0);
        for (; rest > 0x7f; rest >>>= 7) {
            bytes.writeByte(rest | 0x80);
        }
        return bytes.writeByte(rest);
    }

    /** As {@link Decompressor#decompress}. */
    void read(ByteBuf input, Decompressor decompressor, Consumer<ByteBuf> output) throws IOException {
        long decompressed = 0;
        while (input.isReadable()) {
            if (bodyBytesLeft == 0) {
                readHeader(input.readByte());
                continue;
            }
            ByteBuf body = input.readSlice(Math.min(bodyBytesLeft, input.readableBytes()));
            bodyBytesLeft -= body.readableBytes();
            if (literal) {
                output.accept(body.retain());
            } else {
                decompressed += decompressor.decompress(body, output);
                Decompressor.checkOutput(decompressed);
            }
        }
    }

    private void readHeader(byte next) throws IOException {
        header |= (next & 0x7f) << (7 * headerBytes++);
        if (next >= 0) {
            literal = (header & 1) != 0;
            bodyBytesLeft = header >>> 1;
            header = 0;
            headerBytes = 0;
        } else if (headerBytes == HEADER_BYTES_MAX) {
            throw new IOException("record header: too long (expected: at most " + HEADER_BYTES_MAX + " bytes)");
        }
    }
}

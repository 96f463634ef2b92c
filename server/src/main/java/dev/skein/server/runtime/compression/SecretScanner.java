package dev.skein.server.runtime.compression;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * Finds the bytes of a connection that must not be compressed: header blocks, and the gRPC messages that
 * {@link SecretMarker} has marked. It must see all that is sent. gRPC does not pad DATA frames. Not thread-safe.
 */
final class SecretScanner {

    /** The compressed flag and the length. */
    private static final int PREFIX_BYTES = 5;

    private static final int PRUNE_AT_MIN = 64;

    /** Takes consecutive parts of a buffer, which may be empty. */
    interface Parts {
        void add(int from, int to, boolean secret);
    }

    private final FrameScanner frames;
    private final IntPredicate isOpen;
    private final Map<Integer, Message> streams = new HashMap<>();
    private int pruneAt = PRUNE_AT_MIN;

    /** @param isOpen whether an HTTP/2 stream may still send */
    SecretScanner(FrameScanner frames, IntPredicate isOpen) {
        this.frames = frames;
        this.isOpen = isOpen;
    }

    void scan(ByteBuf bytes, Parts parts) {
        for (int index = bytes.readerIndex(); index < bytes.writerIndex(); ) {
            int end = frames.scan(bytes, index);
            int payload = end - frames.payloadBytesScanned();
            parts.add(index, payload, false);
            if (payload < end && frames.type() == Http2FrameTypes.DATA) {
                messageOf(frames.stream()).scan(bytes, payload, end, parts);
            } else {
                parts.add(payload, end, frames.isHeaderBlock());
            }
            index = end;
        }
    }

    private Message messageOf(int stream) {
        if (streams.size() >= pruneAt) {
            streams.keySet().removeIf(other -> other != stream && !isOpen.test(other));
            pruneAt = Math.max(PRUNE_AT_MIN, 2 * streams.size());
        }
        return streams.computeIfAbsent(stream, first -> new Message());
    }

    /** The position in a stream's current message. */
    private static final class Message {

        private int prefixBytes;
        private long bodyBytesLeft;
        private boolean secret;

        void scan(ByteBuf bytes, int from, int to, Parts parts) {
            for (int index = from; index < to; ) {
                int start = index;
                for (; prefixBytes < PREFIX_BYTES && index < to; prefixBytes++, index++) {
                    if (prefixBytes == 0) {
                        secret = bytes.getBoolean(index);
                    } else {
                        bodyBytesLeft = bodyBytesLeft << 8 | bytes.getUnsignedByte(index);
                    }
                }
                if (prefixBytes == PREFIX_BYTES) {
                    int length = (int) Math.min(bodyBytesLeft, to - index);
                    index += length;
                    bodyBytesLeft -= length;
                    prefixBytes = bodyBytesLeft == 0 ? 0 : PREFIX_BYTES;
                }
                parts.add(start, index, secret);
            }
        }
    }
}

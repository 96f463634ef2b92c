package dev.skein.server.runtime.compression;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.nio.ByteBuffer;

/** Follows the frame boundaries in one direction of an HTTP/2 connection. It consumes and validates nothing. */
final class FrameScanner {

    private static final int HEADER_BYTES = Http2CodecUtil.FRAME_HEADER_LENGTH;
    private static final int CLIENT_PREFACE_BYTES = 24;
    private static final int NO_FRAME = -1;

    /** Enough for an offer: the name of a region is far shorter. */
    private static final int PAYLOAD_BYTES_KEPT = 256;

    /** The start of the current frame, or of the last one if none has begun. */
    private final ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + PAYLOAD_BYTES_KEPT);

    private boolean betweenFrames;
    private int payloadBytesLeft;
    private int payloadBytesScanned;
    private int type = NO_FRAME;

    /** @param fromCaller whether the bytes begin with the client's connection preface */
    FrameScanner(boolean fromCaller) {
        payloadBytesLeft = fromCaller ? CLIENT_PREFACE_BYTES : 0;
        betweenFrames = !fromCaller;
    }

    /** Scans from an index to the end of the next frame or of the buffer, and returns the index after that. */
    int scan(ByteBuf bytes, int from) {
        if (betweenFrames) {
            frame.clear();
        }
        payloadBytesScanned = 0;
        int index = from;
        while (payloadBytesLeft == 0 && frame.position() < HEADER_BYTES) {
            if (index == bytes.writerIndex()) {
                betweenFrames = false;
                return index;
            }
            frame.put(bytes.getByte(index++));
            if (frame.position() == HEADER_BYTES) {
                payloadBytesLeft = frame.getInt(0) >>> 8;
                type = frame.get(3) & 0xff;
            }
        }
        int length = Math.min(payloadBytesLeft, bytes.writerIndex() - index);
        if (type == CompressionHandler.OFFER) {
            for (int i = 0; i < length && frame.hasRemaining(); i++) {
                frame.put(bytes.getByte(index + i));
            }
        }
        payloadBytesScanned = length;
        payloadBytesLeft -= length;
        betweenFrames = payloadBytesLeft == 0;
        return index + length;
    }

    /** How many bytes at the end of the last scan were payload. The next three methods describe their frame. */
    int payloadBytesScanned() {
        return payloadBytesScanned;
    }

    int type() {
        return type;
    }

    int stream() {
        return frame.getInt(5);
    }

    boolean isHeaderBlock() {
        return type == Http2FrameTypes.HEADERS || type == Http2FrameTypes.CONTINUATION;
    }

    /** Whether the last byte that was scanned ended a frame of this type. */
    boolean ended(int frameType) {
        return betweenFrames && type == frameType;
    }

    /** The payload of the offer that has just ended. */
    ByteBuffer offer() {
        return frame.slice(HEADER_BYTES, frame.position() - HEADER_BYTES);
    }

    /** Whether another frame may be inserted here: after the first frame, and not inside a header block. */
    boolean allowsFrame() {
        return betweenFrames && type != NO_FRAME && (!isHeaderBlock() || (frame.get(4) & Http2Flags.END_HEADERS) != 0);
    }
}

package dev.skein.server.gateway.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.ArrayDeque;
import java.util.Queue;

/** The bytes of a stream that its client has not acknowledged. A position counts the bytes since the stream began. */
final class PollBuffer {

    private final Queue<ByteString> parts = new ArrayDeque<>();

    /** The position of the first part. */
    private long first;

    private long acknowledged;
    private long end;

    /** The array is not copied, because many sessions share it. */
    void add(byte[] bytes) {
        parts.add(UnsafeByteOperations.unsafeWrap(bytes));
        end += bytes.length;
    }

    long size() {
        return end - acknowledged;
    }

    /** Drops the bytes before a position. Returns false if the buffer cannot continue from there. */
    boolean acknowledge(long position) {
        if (position < acknowledged || position > end) {
            return false;
        }
        acknowledged = position;
        while (!parts.isEmpty() && first + parts.element().size() <= position) {
            first += parts.remove().size();
        }
        return true;
    }

    /** A copy of the first unacknowledged bytes. They may end within a reply. */
    ByteString peek(int bytesMax) {
        byte[] copy = new byte[(int) Math.min(size(), bytesMax)];
        int from = (int) (acknowledged - first);
        int filled = 0;
        for (var each = parts.iterator(); filled < copy.length; from = 0) {
            ByteString part = each.next();
            int length = Math.min(part.size() - from, copy.length - filled);
            part.substring(from, from + length).copyTo(copy, filled);
            filled += length;
        }
        return UnsafeByteOperations.unsafeWrap(copy);
    }

    void clear() {
        acknowledge(end);
    }
}

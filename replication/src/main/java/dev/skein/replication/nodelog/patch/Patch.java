package dev.skein.replication.nodelog.patch;

import com.google.protobuf.ByteString;
import dev.skein.replication.nodelog.segment.Frame;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * New content for a range of a segment: some bytes, followed by zeros. Applying a patch twice changes nothing more.
 *
 * @param position in the log
 * @param bytes written at the position
 * @param zeros number of zeros written after them
 */
public record Patch(long position, ByteString bytes, int zeros) {

    /** The position after its last byte. */
    long end() {
        return position + length();
    }

    public int length() {
        return bytes.size() + zeros;
    }

    /**
     * The patches that turn one frame into another of the same length. They hold no unchanged byte except zeros, so a
     * journal never has a copy of a message.
     */
    public static List<Patch> between(ByteBuffer before, ByteBuffer after, long position) {
        List<Patch> patches = new ArrayList<>();
        int end = after.limit();
        for (int at = nextDifference(before, after, 0); at < end; at = nextDifference(before, after, at)) {
            int start = at;
            // A single zero between changed bytes is cheaper than another patch.
            while (isNew(before, after, at) || (at < end && after.get(at) == 0 && isNew(before, after, at + 1))) {
                at++;
            }
            int zerosFrom = at;
            at = Frame.skipZeros(after, at);
            patches.add(new Patch(
                    position + start, ByteString.copyFrom(after.slice(start, zerosFrom - start)), at - zerosFrom));
        }
        return patches;
    }

    private static boolean isNew(ByteBuffer before, ByteBuffer after, int at) {
        return at < after.limit() && after.get(at) != 0 && after.get(at) != before.get(at);
    }

    private static int nextDifference(ByteBuffer before, ByteBuffer after, int from) {
        int length = after.limit() - from;
        int found = before.slice(from, length).mismatch(after.slice(from, length));
        return found < 0 ? after.limit() : from + found;
    }
}

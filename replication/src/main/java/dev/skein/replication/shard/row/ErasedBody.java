package dev.skein.replication.shard.row;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.GapCause;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What is left of a message body after erasure: as many zero bytes, the second of which holds the {@link GapCause}. No
 * {@code MessageBody} begins with a zero byte, and only the empty one is shorter than two bytes.
 */
public final class ErasedBody {

    private ErasedBody() {}

    /** Overwrites a body of at least two bytes. */
    public static void write(byte[] entry, int from, int length, GapCause cause) {
        Arrays.fill(entry, from, from + length, (byte) 0);
        entry[from + 1] = (byte) cause.getNumber();
    }

    /** Why the body was erased; null when it was not. */
    public static @Nullable GapCause causeOf(ByteString body) {
        if (body.size() < 2 || body.byteAt(0) != 0 || body.byteAt(1) == 0) {
            return null;
        }
        for (int i = 2; i < body.size(); i++) {
            if (body.byteAt(i) != 0) {
                return null;
            }
        }
        return GapCause.forNumber(body.byteAt(1));
    }
}

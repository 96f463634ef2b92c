package dev.skein.replication.shard;

import com.google.common.primitives.Ints;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.RemovalResult;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.row.RowWriter;
import java.util.Optional;

/** The results of a shard's latest removals by request id, so that a retry has no effect. Owned by the apply thread. */
record RecentRemovals(PendingWrites writes, Progress progress) {

    static final int REMEMBERED = 4_096;

    private static final byte BY_ID = 0;
    private static final long BY_ORDINAL = 1L << 56;

    Optional<RemovalResult> find(Removal removal) throws InvalidProtocolBufferException {
        byte[] row = removal.getRequestId().isEmpty() ? null : writes.get(key(removal));
        if (row == null && removal.getOwner() != 0) {
            return find(removal.toBuilder().clearOwner().build());
        }
        return row == null ? Optional.empty() : Optional.of(RemovalResult.parseFrom(row));
    }

    void remember(Removal removal, RemovalResult result) {
        if (removal.getRequestId().isEmpty()) {
            return;
        }
        long ordinal = removal.getOwner() == 0 ? progress.removals++ % REMEMBERED : REMEMBERED + nextUserSlot();
        byte[] slot = Keys.numbered(Keys.REMOVALS, BY_ORDINAL + ordinal);
        byte[] oldest = writes.get(slot);
        if (oldest != null) {
            writes.remove(oldest);
        }
        writes.put(slot, key(removal));
        writes.put(key(removal), result.toByteArray());
    }

    /** Users share a second ring, so that a user in a loop cannot make the shard forget a backend's id. */
    private int nextUserSlot() {
        byte[] key = Keys.numbered(Keys.REMOVALS, BY_ORDINAL + 2 * REMEMBERED);
        byte[] stored = writes.get(key);
        int slot = stored == null ? 0 : Ints.fromByteArray(stored);
        writes.put(key, Ints.toByteArray((slot + 1) % REMEMBERED));
        return slot;
    }

    /** With the channel, so that a caller cannot affect another channel's removals by its choice of id. */
    private static byte[] key(Removal removal) {
        RowWriter key = new RowWriter().number(Keys.REMOVALS).number(BY_ID);
        key.text(removal.getChannel()).bytes(removal.getRequestId());
        return (removal.getOwner() == 0 ? key : key.number(removal.getOwner())).done();
    }
}

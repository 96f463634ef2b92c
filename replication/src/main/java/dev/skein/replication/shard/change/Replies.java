package dev.skein.replication.shard.change;

import dev.skein.replication.shard.row.PendingWrites;
import dev.skein.replication.shard.row.RowWriter;
import org.jspecify.annotations.Nullable;

/** Keeps a parent's count and last reply, and the way from a reply's serial to its row. Owned by the apply thread. */
record Replies(PendingWrites writes, ChangeRows rows) {

    /** The channel's next message is a reply. Returns its parent, which is then to be saved, if that is readable. */
    @Nullable
    Original add(Original reply) {
        Located message = reply.message();
        writes.put(
                rows.parentKey(message.serial()),
                new RowWriter().number(message.label().thread()).done());
        Original parent = parent(message);
        if (parent != null) {
            parent.replies++;
            parent.setLastReply(reply);
        }
        return parent;
    }

    /** The same after the row of a reply was removed. */
    @Nullable
    Original remove(Located reply) {
        writes.remove(rows.parentKey(reply.serial()));
        Original parent = parent(reply);
        if (parent != null) {
            parent.replies--;
            if (parent.lastReply == reply.serial()) {
                parent.setLastReply(rows.firstOriginal(reply.label().thread(), 1, reply.serial() - 1, false));
            }
        }
        return parent;
    }

    /** Nobody has checked the thread of an imported reply. */
    private @Nullable Original parent(Located reply) {
        return reply.label().thread() < reply.serial()
                ? rows.original(reply.label().thread())
                : null;
    }
}

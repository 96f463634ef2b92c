package dev.skein.replication.shard.change;

import com.google.common.primitives.ImmutableLongArray;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.replication.shard.row.RowReader;
import dev.skein.replication.shard.row.RowWriter;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A row of {@link Keys#ORIGINALS} or {@link Keys#REPLIES}: a message, and the sum of its readable changes and replies. Used by one thread. */
public final class Original {
    private final Located message;
    private final long expiresMillis;

    /** Users by reaction hash, each at least 1. */
    private final Map<Long, Long> reactions = new TreeMap<>();

    private @Nullable Located edit;
    long version;

    /** Edits and appends. */
    int revisions;

    /** Since the last edit. */
    long appendedBytes;

    /** No change has a higher serial; 0 if there is none. Only a bound, so replicas may differ in it. */
    long lastChange;

    long replies;
    long lastReply;
    long lastReplyMillis;

    /** Whom the rows of {@link Mentions} name for it. */
    ImmutableLongArray indexedMentions = ImmutableLongArray.of();

    Original(Located message, long expiresMillis) {
        this.message = message;
        this.expiresMillis = expiresMillis;
        this.version = message.serial();
    }

    public static Original read(byte[] stored) {
        RowReader row = new RowReader(stored);
        Original original = new Original(Located.read(row), Long.MAX_VALUE - row.number());
        if (row.hasMore()) {
            original.lastChange = row.number();
            original.version = row.number();
            original.revisions = row.count();
            original.appendedBytes = row.number();
            original.edit = row.number() == 0 ? null : Located.read(row);
            for (int left = row.count(Long.BYTES); left > 0; left--) {
                original.reactions.put(row.fixedLong(), row.number());
            }
        }
        if (row.hasMore()) {
            original.replies = row.number();
            original.lastReply = row.number();
            original.lastReplyMillis = row.number();
        }
        original.indexedMentions = original.mentions();
        return original;
    }

    byte[] row() {
        RowWriter row = message.write(new RowWriter()).number(Long.MAX_VALUE - expiresMillis);
        if (lastChange != 0 || replies != 0) {
            row.number(lastChange)
                    .number(version)
                    .number(revisions)
                    .number(appendedBytes)
                    .number(edit == null ? 0 : 1);
            if (edit != null) {
                edit.write(row);
            }
            row.number(reactions.size());
            reactions.forEach((reaction, users) -> row.fixed(reaction).number(users));
        }
        if (replies != 0) {
            row.number(replies).number(lastReply).number(lastReplyMillis);
        }
        return row.done();
    }

    public Located message() {
        return message;
    }

    /** {@link Long#MAX_VALUE} if it never expires. */
    public long expiresMillis() {
        return expiresMillis;
    }

    /** The last edit, or else the message. */
    public Located content() {
        return edit == null ? message : edit;
    }

    public long version() {
        return version;
    }

    public Map<Long, Long> reactions() {
        return reactions;
    }

    public long replies() {
        return replies;
    }

    public long lastReply() {
        return lastReply;
    }

    public long lastReplyMillis() {
        return lastReplyMillis;
    }

    /** Whom its present text mentions. An imported message mentions nobody, also after an edit. */
    ImmutableLongArray mentions() {
        return message.label().isImported()
                ? ImmutableLongArray.of()
                : content().label().threading().mentions();
    }

    void setLastReply(@Nullable Original reply) {
        lastReply = reply == null ? 0 : reply.message.serial();
        lastReplyMillis = reply == null ? 0 : reply.message.shownMillis();
    }

    /** Takes the next edit or append. */
    void revise(Located change) {
        version = change.serial();
        revisions++;
        appendedBytes += change.label().payloadBytes();
        if (change.label().kind() == ChangeKind.CHANGE_KIND_EDIT) {
            edit = change;
            appendedBytes = 0;
        }
    }

    void clearRevisions() {
        version = message.serial();
        revisions = 0;
        appendedBytes = 0;
        edit = null;
    }

    /** One user's reaction has changed. */
    void react(long reaction, boolean before, boolean after) {
        if (before != after) {
            reactions.merge(reaction, after ? 1L : -1L, (users, more) -> users + more == 0 ? null : users + more);
        }
    }
}

package dev.skein.replication.shard.read;

import com.google.common.collect.Iterables;
import dev.skein.proto.client.v1.FoldedMessage;
import dev.skein.proto.client.v1.ListedRoom;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.replication.consumer.LetterFormat;
import dev.skein.replication.shard.change.ChangeRows;
import dev.skein.replication.shard.change.Located;
import dev.skein.replication.shard.change.Original;
import dev.skein.replication.store.Cursor;
import dev.skein.wire.Authors;
import dev.skein.wire.ChannelKey;
import dev.skein.wire.JsonEscapes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a room's newest message for a list. A list has many, so a long one is not read in full. */
record LastMessage(ChangeRows rows, StoredEntries entries, long nowMillis) {

    private static final int BYTES_MAX = 4 << 10;
    private static final int APPENDS_MAX = 64;

    /** Of the edit and the appends together, with their headers. */
    private static final int REVISION_BYTES_MAX = 32 << 10;

    /** The leader hides expired messages within seconds, so few lie before the newest readable one. */
    private static final int EXPIRED_MAX = 256;

    /** @param firstSerial the first that the list's user may read */
    void addTo(ListedRoom.Builder listed, long firstSerial) {
        Original newest = rows.newestOriginal();
        if (newest != null && newest.message().serial() >= firstSerial && newest.expiresMillis() > nowMillis) {
            fold(newest, listed);
            return;
        }
        try (Cursor newestFirst = rows.originals(firstSerial, rows.head().lastSerial)) {
            for (int passed = 0; passed < EXPIRED_MAX && newestFirst.next(); passed++) {
                Original original = Original.read(newestFirst.value());
                if (original.expiresMillis() > nowMillis) {
                    fold(original, listed);
                    return;
                }
            }
        }
    }

    private void fold(Original original, ListedRoom.Builder listed) {
        ChannelKey channel = ChannelKey.of(rows.head().channel());
        long serial = original.message().serial();
        Located content = original.content();
        PlacedMessage placed = entries.placed(channel, original.message());
        MessageBody body = StoredEntries.body(channel, placed, original.message());
        FoldedMessage.Builder folded = listed.getLastMessageBuilder()
                .setVersion(original.version())
                .setEditSerial(content.serial() == serial ? 0 : content.serial());
        List<Located> appends = original.version() == content.serial()
                ? List.of()
                : rows.revisions(serial, content.serial(), APPENDS_MAX + 1);
        Revisions revisions = new Revisions(body, LetterFormat.isLetter(placed.producer()), folded);
        boolean fits = appends.size() <= APPENDS_MAX;
        if (original.version() != serial && fits) {
            fits = revise(revisions, content.serial() == serial ? null : content, appends);
            body = revisions.body();
        }
        // Only a client that applies later edits needs them.
        folded.clearKeptHeaders();
        folded.getMessageBuilder()
                .setSerial(serial)
                .setShardSerial(placed.shardSerial())
                .setTimeMs(placed.timeMillis())
                .setBody(body);
        if (!fits
                || folded.build().getSerializedSize()
                                + JsonEscapes.bytes(body.getHeadersList())
                                + JsonEscapes.mentionBytes(body)
                        > BYTES_MAX) {
            folded.clearAppends()
                    .getMessageBuilder()
                    .setBody(
                            MessageBody.newBuilder().setUser(Authors.user(body)).setTimeMs(body.getTimeMs()));
            listed.setLastMessageOmitted(true);
        }
    }

    /** Returns false, with few or none of them read, if the changes are too large. */
    private boolean revise(Revisions revisions, @Nullable Located edit, List<Located> appends) {
        ChannelKey channel = ChannelKey.of(rows.head().channel());
        long bytesLeft = REVISION_BYTES_MAX;
        for (Located change : Iterables.concat(edit == null ? List.of() : List.of(edit), appends)) {
            // The size is unknown, and counts as 0, for a message that was stored without offsets.
            if (bytesLeft < change.run().bytes() && change.slice().count() == 1) {
                return false;
            }
            MessageBody body = entries.body(channel, change);
            bytesLeft -= body.getSerializedSize();
            if (change.equals(edit)) {
                revisions.edit(body, change.timeMillis());
            } else {
                revisions.append(body);
            }
            if (bytesLeft < 0) {
                return false;
            }
        }
        return true;
    }
}

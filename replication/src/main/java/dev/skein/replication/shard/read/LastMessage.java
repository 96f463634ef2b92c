package dev.skein.replication.shard.read;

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
import java.util.List;

/** Reads a room's newest message for a list. A list has many, so a long one is not read in full. */
record LastMessage(ChangeRows rows, StoredEntries entries, long nowMillis) {

    private static final int BYTES_MAX = 4 << 10;
    private static final int APPENDS_MAX = 64;

    /** The leader hides expired messages within seconds, so few lie before the newest readable one. */
    private static final int EXPIRED_MAX = 256;

    /** @param firstSerial the first that the list's user may read */
    void addTo(ListedRoom.Builder listed, long firstSerial) {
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
        if (original.version() != serial && appends.size() <= APPENDS_MAX) {
            if (content.serial() != serial) {
                revisions.edit(entries.body(channel, content), content.timeMillis());
            }
            appends.forEach(append -> revisions.append(entries.body(channel, append)));
            body = revisions.body();
        }
        folded.getMessageBuilder()
                .setSerial(serial)
                .setShardSerial(placed.shardSerial())
                .setTimeMs(placed.timeMillis())
                .setBody(body);
        if (appends.size() > APPENDS_MAX || folded.build().getSerializedSize() > BYTES_MAX) {
            folded.clearAppends()
                    .clearKeptHeaders()
                    .getMessageBuilder()
                    .setBody(MessageBody.newBuilder().setUser(Authors.user(body)));
            listed.setLastMessageOmitted(true);
        }
    }
}

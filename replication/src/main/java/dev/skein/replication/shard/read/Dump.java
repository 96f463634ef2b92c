package dev.skein.replication.shard.read;

import com.google.protobuf.ByteString;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.shard.channel.ChannelHead;
import dev.skein.replication.shard.channel.Run;
import dev.skein.replication.shard.channel.RunCursor;
import dev.skein.replication.shard.row.ErasedBody;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.store.StoreView;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Hands out everything that one view of the state retains. */
final class Dump {

    private final ChannelReader reader;
    private final StoreView view;
    private final Consumer<DumpedMessage> rows;
    private final Progress progress;

    Dump(ChannelReader reader, StoreView view, Consumer<DumpedMessage> rows) {
        this.reader = reader;
        this.view = view;
        this.rows = rows;
        this.progress = Progress.of(view);
    }

    void channel(ChannelHead head) {
        rows.accept(opening(head));
        if (head.isEmpty()) {
            return;
        }
        RunCursor runs = RunCursor.up(view, head, head.firstSerial);
        for (long next = head.firstSerial; next <= head.lastSerial; ) {
            Run run = runs.next();
            run(head, run);
            next = run.lastSerial() + 1;
        }
    }

    private void run(ChannelHead head, Run run) {
        IndexedRun indexed = IndexedRun.of(view, head, run);
        RunMessages messages = indexed.isHidden() ? null : reader.messages(head.channel(), run);
        for (long serial = run.firstSerial(); messages != null && serial <= run.lastSerial(); serial++) {
            PlacedMessage message = messages.at(serial);
            if (indexed.causeAt(serial) == null && ErasedBody.causeOf(message.body()) == null) {
                rows.accept(row(head, message));
            }
        }
    }

    private DumpedMessage opening(ChannelHead head) {
        return new DumpedMessage(
                head.channel(),
                progress.epoch(),
                0,
                0,
                0,
                "",
                ByteString.EMPTY,
                0,
                0,
                head.firstReadable(),
                progress.index);
    }

    private DumpedMessage row(ChannelHead head, PlacedMessage message) {
        MessageFields fields = MessageFields.of(message.body());
        return new DumpedMessage(
                head.channel(),
                progress.epoch(),
                message.serial(),
                message.shardSerial(),
                message.timeMillis(),
                fields.messageId().toString(StandardCharsets.UTF_8),
                message.producer(),
                message.sequence(),
                Crc32c.of(fields.payload()),
                head.firstReadable(),
                progress.index);
    }
}

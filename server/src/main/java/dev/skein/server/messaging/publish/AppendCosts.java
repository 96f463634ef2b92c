package dev.skein.server.messaging.publish;

import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.proto.client.v1.ChangeKind;
import dev.skein.proto.client.v1.Header;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.shard.row.MessageFields;
import dev.skein.wire.Authors;

/** Counts a user's append by what it costs the viewers of its room, whose pages read every append whole. */
final class AppendCosts {

    private AppendCosts() {}

    /** The publish, with that cost if it is an append that costs more than its payload. */
    static CheckedPublish marked(CheckedPublish publish, RoomOptions rooms) {
        if (!MessageFields.hasChange(publish.section(), 0)) {
            return publish;
        }
        MessageBody body = MessageFields.decode(publish.section().message(0));
        int bytes = body.getChange().getKind() == ChangeKind.CHANGE_KIND_APPEND ? bytes(body, rooms) : 0;
        return bytes > body.getPayload().size()
                ? publish.with(PublishSection.newBuilder().setAppendBytes(bytes))
                : publish;
    }

    private static int bytes(MessageBody append, RoomOptions rooms) {
        int authorBytes = append.getHeadersList().stream()
                .filter(header -> header.getKey().equals(Authors.HEADER))
                .mapToInt(Header::getSerializedSize)
                .min()
                .orElse(0);
        return Math.max(
                append.getSerializedSize() - authorBytes - Limits.APPEND_FIELDS_BYTES_FREE,
                rooms.getUserWritesPerSecond() == 0 ? 0 : Limits.LIMITED_APPEND_BYTES_MIN);
    }
}

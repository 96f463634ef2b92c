package dev.skein.server.gateway.protocol;

import com.google.protobuf.ByteString;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.edge.v1.ApiRoomChange;
import dev.skein.wire.RoomChanges;

/** Room changes in the gateway's JSON. */
final class ApiRoomChanges {

    private ApiRoomChanges() {}

    /** @throws IllegalArgumentException if the action or the role is invalid */
    static RoomChange parse(ApiRoomChange written) {
        RoomChange.Builder change = RoomChange.newBuilder()
                .setAction(RoomChanges.action(written.getAction())
                        .orElseThrow(() -> invalid("action", written.getAction(), RoomChanges.ACTIONS)))
                .setUser(written.getUser())
                .setMuteMs(written.getMuteMs());
        if (!written.getRole().isEmpty()) {
            change.setRole(RoomChanges.role(written.getRole())
                    .orElseThrow(() -> invalid("role", written.getRole(), RoomChanges.ROLES)));
        }
        if (written.hasOpen()) {
            change.setOpen(written.getOpen());
        }
        if (written.hasHideHistory()) {
            change.setHideHistory(written.getHideHistory());
        }
        if (!written.getDescription().isEmpty()) {
            change.setDescription(written.getDescription().toStringUtf8());
        }
        return change.build();
    }

    /** The text of a room change, wherever it is shown as JSON. */
    static ByteString json(RoomChange change) {
        return ByteString.copyFrom(JsonFields.bytes(written(change)));
    }

    static ApiRoomChange written(RoomChange change) {
        ApiRoomChange.Builder written = ApiRoomChange.newBuilder()
                .setAction(RoomChanges.word(change.getAction()))
                .setUser(change.getUser())
                .setRole(RoomChanges.word(change.getRole()))
                .setMuteMs(change.getMuteMs())
                .setDescription(change.getDescriptionBytes());
        if (change.hasOpen()) {
            written.setOpen(change.getOpen());
        }
        if (change.hasHideHistory()) {
            written.setHideHistory(change.getHideHistory());
        }
        return written.build();
    }

    private static IllegalArgumentException invalid(String field, String value, String expected) {
        return new IllegalArgumentException(Checks.text("change.room." + field, Printable.excerpt(value), expected));
    }
}

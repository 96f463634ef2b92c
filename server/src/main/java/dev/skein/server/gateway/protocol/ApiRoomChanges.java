package dev.skein.server.gateway.protocol;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.skein.core.Checks;
import dev.skein.core.text.Printable;
import dev.skein.proto.client.v1.RoomChange;
import dev.skein.proto.edge.v1.ApiRoomChange;
import dev.skein.wire.RoomChanges;
import java.util.List;

/** Room changes in the gateway's JSON. */
final class ApiRoomChanges {

    private static final List<String> OPTIONS =
            List.of("open", "hide_history", "slow_mode_ms", "moderators_only", "favorite", "silenced");

    private ApiRoomChanges() {}

    /** @throws IllegalArgumentException if the action or the role is invalid */
    static RoomChange parse(ApiRoomChange written) {
        RoomChange.Builder change = RoomChange.newBuilder()
                .setAction(RoomChanges.action(written.getAction())
                        .orElseThrow(() -> invalid("action", written.getAction(), RoomChanges.ACTIONS)))
                .setUser(written.getUser())
                .setMuteMs(written.getMuteMs())
                .setExpectedVersion(written.getExpectedVersion())
                .setMessage(written.getMessage())
                .setStayOut(written.getStayOut());
        if (!written.getRole().isEmpty()) {
            change.setRole(RoomChanges.role(written.getRole())
                    .orElseThrow(() -> invalid("role", written.getRole(), RoomChanges.ROLES)));
        }
        copyOptions(written, change);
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
                .setExpectedVersion(change.getExpectedVersion())
                .setMessage(change.getMessage())
                .setStayOut(change.getStayOut())
                .setDescription(change.getDescriptionBytes());
        copyOptions(change, written);
        return written.build();
    }

    /** Those that are set. Both messages have them under the same names. */
    private static void copyOptions(Message from, Message.Builder to) {
        for (String name : OPTIONS) {
            FieldDescriptor field = from.getDescriptorForType().findFieldByName(name);
            if (from.hasField(field)) {
                to.setField(to.getDescriptorForType().findFieldByName(name), from.getField(field));
            }
        }
    }

    private static IllegalArgumentException invalid(String field, String value, String expected) {
        return new IllegalArgumentException(Checks.text("change.room." + field, Printable.excerpt(value), expected));
    }
}

package dev.skein.client.internal.core;

import dev.skein.client.RoomChange;
import dev.skein.client.RoomRole;
import dev.skein.proto.client.v1.RoomAction;
import dev.skein.wire.RoomChanges;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Translates room changes between the API and the wire. */
public final class RoomWire {

    private RoomWire() {}

    public static RoomRole role(dev.skein.proto.client.v1.RoomRole role) {
        return RoomChanges.isKnown(role)
                ? RoomRole.valueOf(RoomChanges.word(role).toUpperCase(Locale.ROOT))
                : RoomRole.NONE;
    }

    static dev.skein.proto.client.v1.RoomChange change(RoomChange change) {
        var wire = dev.skein.proto.client.v1.RoomChange.newBuilder()
                .setAction(RoomChanges.action(change.action().name().toLowerCase(Locale.ROOT))
                        .orElse(RoomAction.ROOM_ACTION_UNSPECIFIED))
                .setUser(change.user())
                .setMuteMs(change.mute().toMillis());
        RoomChanges.role(change.role().name().toLowerCase(Locale.ROOT)).ifPresent(wire::setRole);
        change.open().ifPresent(wire::setOpen);
        change.hideHistory().ifPresent(wire::setHideHistory);
        change.description().ifPresent(wire::setDescription);
        return wire.build();
    }

    static RoomChange change(dev.skein.proto.client.v1.RoomChange wire) {
        return new RoomChange(
                RoomChange.Action.valueOf(RoomChanges.word(wire.getAction()).toUpperCase(Locale.ROOT)),
                wire.getUser(),
                role(wire.getRole()),
                Duration.ofMillis(wire.getMuteMs()),
                wire.hasOpen() ? Optional.of(wire.getOpen()) : Optional.empty(),
                wire.hasHideHistory() ? Optional.of(wire.getHideHistory()) : Optional.empty(),
                wire.hasDescription() ? Optional.of(wire.getDescription()) : Optional.empty());
    }
}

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
                .setMuteMs(change.mute().toMillis())
                .setExpectedVersion(change.expectedVersion())
                .setMessage(change.message())
                .setStayOut(change.own().stayOut());
        RoomChanges.role(change.role().name().toLowerCase(Locale.ROOT)).ifPresent(wire::setRole);
        change.open().ifPresent(wire::setOpen);
        change.hideHistory().ifPresent(wire::setHideHistory);
        change.description().ifPresent(wire::setDescription);
        change.settings().slowMode().map(Duration::toMillis).ifPresent(wire::setSlowModeMs);
        change.settings().moderatorsOnly().ifPresent(wire::setModeratorsOnly);
        change.own().favorite().ifPresent(wire::setFavorite);
        change.own().silenced().ifPresent(wire::setSilenced);
        return wire.build();
    }

    static RoomChange change(dev.skein.proto.client.v1.RoomChange wire) {
        return new RoomChange(
                RoomChange.Action.valueOf(RoomChanges.word(wire.getAction()).toUpperCase(Locale.ROOT)),
                wire.getUser(),
                role(wire.getRole()),
                Duration.ofMillis(wire.getMuteMs()),
                new RoomChange.Settings(
                        ifSet(wire.hasOpen(), wire.getOpen()),
                        ifSet(wire.hasHideHistory(), wire.getHideHistory()),
                        ifSet(wire.hasDescription(), wire.getDescription()),
                        ifSet(wire.hasSlowModeMs(), Duration.ofMillis(wire.getSlowModeMs())),
                        ifSet(wire.hasModeratorsOnly(), wire.getModeratorsOnly())),
                wire.getExpectedVersion(),
                wire.getMessage(),
                new RoomChange.Own(
                        wire.getStayOut(),
                        ifSet(wire.hasFavorite(), wire.getFavorite()),
                        ifSet(wire.hasSilenced(), wire.getSilenced())));
    }

    public static <T> Optional<T> ifSet(boolean set, T value) {
        return set ? Optional.of(value) : Optional.empty();
    }
}

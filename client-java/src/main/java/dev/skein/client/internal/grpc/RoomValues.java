package dev.skein.client.internal.grpc;

import static dev.skein.client.internal.core.RoomWire.ifSet;

import com.google.common.collect.Maps;
import dev.skein.client.admin.RoomOptions;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Translates room options between the API and the wire. */
final class RoomValues {

    private RoomValues() {}

    static dev.skein.proto.admin.v1.RoomOptions rooms(RoomOptions rooms) {
        var wire = dev.skein.proto.admin.v1.RoomOptions.newBuilder()
                .putAllSlowModeMsByChannel(
                        new TreeMap<>(Maps.transformValues(rooms.slowModeByChannel(), Duration::toMillis)))
                .addAllSlowModeResets(new TreeSet<>(rooms.slowModeResets()));
        rooms.userConnectionsMax().ifPresent(wire::setUserConnectionsMax);
        rooms.userWritesPerSecond().ifPresent(wire::setUserWritesPerSecond);
        rooms.slowMode().map(Duration::toMillis).ifPresent(wire::setSlowModeMs);
        rooms.markerInterval().map(Duration::toMillis).ifPresent(wire::setMarkerIntervalMs);
        rooms.compactAfter().map(Duration::toMillis).ifPresent(wire::setCompactAfterMs);
        rooms.ephemeralInMemory().ifPresent(wire::setEphemeralInMemory);
        rooms.participants().ifPresent(wire::setParticipants);
        return wire.build();
    }

    static RoomOptions rooms(dev.skein.proto.admin.v1.RoomOptions wire) {
        return new RoomOptions(
                wire.hasUserConnectionsMax() ? OptionalInt.of(wire.getUserConnectionsMax()) : OptionalInt.empty(),
                wire.hasUserWritesPerSecond() ? OptionalInt.of(wire.getUserWritesPerSecond()) : OptionalInt.empty(),
                ifSet(wire.hasSlowModeMs(), Duration.ofMillis(wire.getSlowModeMs())),
                Maps.transformValues(wire.getSlowModeMsByChannelMap(), Duration::ofMillis),
                Set.copyOf(wire.getSlowModeResetsList()),
                ifSet(wire.hasMarkerIntervalMs(), Duration.ofMillis(wire.getMarkerIntervalMs())),
                ifSet(wire.hasCompactAfterMs(), Duration.ofMillis(wire.getCompactAfterMs())),
                ifSet(wire.hasEphemeralInMemory(), wire.getEphemeralInMemory()),
                ifSet(wire.hasParticipants(), wire.getParticipants()));
    }
}

package dev.skein.client.admin;

import dev.skein.wire.Presets;
import java.time.Duration;

/**
 * Safe options for a kind of product: changes, JSON payloads, a message size, and all {@link RoomOptions}. A preset
 * sets no retention, and options that are given with it take precedence.
 */
public enum Preset {
    /** Many rooms, each with up to some thousand members who all write. */
    CHAT,
    /** A few rooms, each with a large audience. */
    LIVE;

    /** The room options of a new namespace. */
    public RoomOptions rooms() {
        var rooms = spec().getRooms();
        return RoomOptions.none()
                .withUserConnectionsMax(rooms.getUserConnectionsMax())
                .withUserWritesPerSecond(rooms.getUserWritesPerSecond())
                .withSlowMode(Duration.ofMillis(rooms.getSlowModeMs()))
                .withMarkerInterval(Duration.ofMillis(rooms.getMarkerIntervalMs()))
                .withCompactAfter(Duration.ofMillis(rooms.getCompactAfterMs()))
                .withEphemeralInMemory(rooms.getEphemeralInMemory());
    }

    /** The size of the largest message. */
    public long messageBytesMax() {
        return spec().getMessageBytesMax();
    }

    private dev.skein.proto.admin.v1.NamespaceSpec spec() {
        return switch (this) {
            case CHAT -> Presets.CHAT;
            case LIVE -> Presets.LIVE;
        };
    }
}

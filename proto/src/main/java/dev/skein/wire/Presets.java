package dev.skein.wire;

import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.RoomOptions;
import java.time.Duration;

/**
 * The options that each preset sets. A configuration file can name a preset, and its values are then part of the
 * cluster's hash. The control group reads them when it applies an adoption. So they never change.
 */
public final class Presets {

    /** Many rooms, each with up to some thousand members who all write. */
    public static final NamespaceSpec CHAT = preset(
            32 << 10,
            RoomOptions.newBuilder()
                    .setUserConnectionsMax(32)
                    .setUserWritesPerSecond(10)
                    .setSlowModeMs(0)
                    .setMarkerIntervalMs(1_000)
                    .setCompactAfterMs(Duration.ofDays(1).toMillis()));

    /** A few rooms, each with a large audience. */
    public static final NamespaceSpec LIVE = preset(
            4 << 10,
            RoomOptions.newBuilder()
                    .setUserConnectionsMax(16)
                    .setUserWritesPerSecond(2)
                    .setSlowModeMs(3_000)
                    .setMarkerIntervalMs(30_000)
                    .setCompactAfterMs(Duration.ofMinutes(10).toMillis()));

    private Presets() {}

    private static NamespaceSpec preset(int messageBytesMax, RoomOptions.Builder rooms) {
        return NamespaceSpec.newBuilder()
                .setChanges(true)
                .setPayload(PayloadFormat.PAYLOAD_FORMAT_JSON)
                .setMessageBytesMax(messageBytesMax)
                .setRooms(rooms.setEphemeralInMemory(true).setNormalizeReactions(true))
                .build();
    }
}

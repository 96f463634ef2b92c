package dev.skein.replication.control;

import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.PayloadFormat;
import dev.skein.proto.admin.v1.Preset;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.wire.Presets;

/** How an existing namespace adopts a preset: of its own value and the preset's, the stricter one holds. */
final class PresetRules {

    private PresetRules() {}

    static void adopt(Preset preset, NamespaceSpec.Builder spec) {
        switch (preset) {
            case PRESET_CHAT -> tighten(spec, Presets.CHAT);
            case PRESET_LIVE -> tighten(spec, Presets.LIVE);
            case PRESET_UNSPECIFIED, UNRECOGNIZED -> {}
        }
    }

    private static void tighten(NamespaceSpec.Builder spec, NamespaceSpec preset) {
        spec.setChanges(true).setMessageBytesMax(lowerLimit(spec.getMessageBytesMax(), preset.getMessageBytesMax()));
        if (spec.getPayload() != PayloadFormat.PAYLOAD_FORMAT_JSON_OBJECT) {
            spec.setPayload(preset.getPayload());
        }
        tighten(spec.getRoomsBuilder(), preset.getRooms());
    }

    /** Reactions keep their spelling, because users could not withdraw those that are stored in another. */
    private static void tighten(RoomOptions.Builder rooms, RoomOptions preset) {
        rooms.setUserConnectionsMax((int) lowerLimit(rooms.getUserConnectionsMax(), preset.getUserConnectionsMax()))
                .setUserWritesPerSecond(
                        (int) lowerLimit(rooms.getUserWritesPerSecond(), preset.getUserWritesPerSecond()))
                .setSlowModeMs(Math.max(rooms.getSlowModeMs(), preset.getSlowModeMs()))
                .setMarkerIntervalMs(Math.max(rooms.getMarkerIntervalMs(), preset.getMarkerIntervalMs()))
                .setCompactAfterMs(lowerLimit(rooms.getCompactAfterMs(), preset.getCompactAfterMs()))
                .setEphemeralInMemory(preset.getEphemeralInMemory());
    }

    /** A present limit of 0 is none. */
    private static long lowerLimit(long present, long preset) {
        return present == 0 ? preset : Math.min(present, preset);
    }
}

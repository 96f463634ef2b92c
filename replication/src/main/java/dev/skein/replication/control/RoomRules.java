package dev.skein.replication.control;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.RoomOptions;
import java.time.Duration;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Bounds of a namespace's room options, and how a change is applied to them. */
public final class RoomRules {

    public static final Duration COMPACT_AFTER_MAX = Duration.ofDays(365);

    /** Long enough for a subscriber that was offline overnight. */
    private static final Duration COMPACT_AFTER_DEFAULT = Duration.ofDays(1);

    /** What a shard allows beyond twice its share. It covers the uneven spread of a few rooms over many shards. */
    private static final int SPARE_ROOMS = 40;

    private RoomRules() {}

    /** The options in force. The stored ones lack what {@code changes} implies, because the cluster id hashes them. */
    public static RoomOptions inForce(NamespaceSpec spec, int featureLevel) {
        RoomOptions rooms = spec.getRooms();
        if (featureLevel < FeatureLevel.SAFE_DEFAULTS || !spec.getChanges()) {
            return rooms;
        }
        return rooms.toBuilder()
                .setNormalizeReactions(true)
                .setCompactAfterMs(
                        rooms.getCompactAfterMs() == 0 ? COMPACT_AFTER_DEFAULT.toMillis() : rooms.getCompactAfterMs())
                .build();
    }

    /** Rooms of one user in one shard. No shard knows the total, so each has a limit of its own. */
    public static int userRoomsMax(int shards) {
        return 2 * Limits.USER_ROOMS_MIN / shards + SPARE_ROOMS;
    }

    /** Why a namespace cannot have participants, or null. */
    public static @Nullable String conflict(NamespaceSpec spec) {
        if (!spec.getRooms().getParticipants()) {
            return null;
        }
        long forgetMillis = spec.getRetention().getForgetChannelsAfterMs();
        if (forgetMillis != 0) {
            return Checks.text("forgetChannelsAfter", forgetMillis + "ms", "none in a namespace with participants");
        }
        return spec.getChanges() ? null : Checks.text("changes", false, "true in a namespace with participants");
    }

    /** Subscriptions and messages from before would have passed no check. */
    static @Nullable String problemOfChange(RoomOptions present, RoomOptions altered) {
        return present.getParticipants() == altered.getParticipants()
                ? null
                : Checks.text(
                        "rooms.participants",
                        altered.getParticipants(),
                        present.getParticipants() + ", because it is fixed when the namespace is created");
    }

    /** The map is sorted, so that all replicas have the same bytes. */
    static RoomOptions alter(RoomOptions present, RoomOptions change) {
        RoomOptions.Builder merged = present.toBuilder().mergeFrom(change);
        var byChannel = new TreeMap<>(merged.getSlowModeMsByChannelMap());
        change.getSlowModeResetsList().forEach(byChannel::remove);
        return merged.clearSlowModeResets()
                .clearSlowModeMsByChannel()
                .putAllSlowModeMsByChannel(byChannel)
                .build();
    }

    /** What is wrong with the options, or null. */
    static @Nullable String problem(String namespace, RoomOptions rooms) {
        try {
            Checks.check(rooms.getSlowModeResetsCount() == 0, "rooms.slowModeResets", "set", "none in a new namespace");
            checkCount("rooms.userConnectionsMax", rooms.getUserConnectionsMax(), Limits.USER_LIMIT_MAX);
            checkCount("rooms.userWritesPerSecond", rooms.getUserWritesPerSecond(), Limits.USER_LIMIT_MAX);
            checkPause("rooms.slowMode", rooms.getSlowModeMs());
            checkPause("rooms.markerInterval", rooms.getMarkerIntervalMs());
            checkMillis("rooms.compactAfter", rooms.getCompactAfterMs(), COMPACT_AFTER_MAX.toMillis(), "365d");
            checkCount(
                    "channels with their own slow mode", rooms.getSlowModeMsByChannelCount(), Limits.SLOW_CHANNELS_MAX);
            new TreeMap<>(rooms.getSlowModeMsByChannelMap())
                    .forEach((name, millis) -> checkPause(
                            "slow mode of "
                                    + ChannelName.parse(namespace + ":" + name).full(),
                            millis));
            return null;
        } catch (IllegalArgumentException invalid) {
            return invalid.getMessage();
        }
    }

    private static void checkCount(String name, int count, int max) {
        Checks.check(count >= 0 && count <= max, name, Integer.toUnsignedString(count), "0 to " + max);
    }

    private static void checkPause(String name, long millis) {
        checkMillis(name, millis, Limits.PAUSE_MS_MAX, "6h");
    }

    private static void checkMillis(String name, long millis, long max, String maxText) {
        Checks.check(millis >= 0 && millis <= max, name, Long.toUnsignedString(millis) + "ms", "0 to " + maxText);
    }
}

package dev.skein.client.admin;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A namespace's limits for users, and how its rooms keep their state. Zero and false mean off. What is empty is off in
 * a new namespace, and stays as it is in a change. Needs feature level 8.
 *
 * @param userConnectionsMax connections of a user on one node, if their token has a permission in the namespace
 * @param userWritesPerSecond messages and changes of a user through one node
 * @param slowMode least time between two messages of a user in a channel; moderators are exempt
 * @param slowModeByChannel replaces that for single channels, named without the namespace
 * @param slowModeResets in a change: channels that return to the slow mode of the namespace
 * @param markerInterval least time between two read markers of a user in a channel
 * @param compactAfter keeps one read marker per user, and withdrawn reactions and deletions for this long
 * @param ephemeralInMemory ephemeral messages from gateways and the server API bypass the log
 * @param normalizeReactions an emoji with and without U+FE0F is one reaction
 */
public record RoomOptions(
        OptionalInt userConnectionsMax,
        OptionalInt userWritesPerSecond,
        Optional<Duration> slowMode,
        Map<String, Duration> slowModeByChannel,
        Set<String> slowModeResets,
        Optional<Duration> markerInterval,
        Optional<Duration> compactAfter,
        Optional<Boolean> ephemeralInMemory,
        Optional<Boolean> normalizeReactions) {

    public RoomOptions {
        slowModeByChannel = Map.copyOf(slowModeByChannel);
        slowModeResets = Set.copyOf(slowModeResets);
    }

    /** With nothing set. */
    public static RoomOptions none() {
        return new RoomOptions(
                OptionalInt.empty(),
                OptionalInt.empty(),
                Optional.empty(),
                Map.of(),
                Set.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    /** With this limit of a user's connections. */
    public RoomOptions withUserConnectionsMax(int value) {
        return new RoomOptions(
                OptionalInt.of(value),
                userWritesPerSecond,
                slowMode,
                slowModeByChannel,
                slowModeResets,
                markerInterval,
                compactAfter,
                ephemeralInMemory,
                normalizeReactions);
    }

    /** With this limit of a user's writes. Five seconds' worth may come at once. */
    public RoomOptions withUserWritesPerSecond(int value) {
        return new RoomOptions(
                userConnectionsMax,
                OptionalInt.of(value),
                slowMode,
                slowModeByChannel,
                slowModeResets,
                markerInterval,
                compactAfter,
                ephemeralInMemory,
                normalizeReactions);
    }

    /** With this slow mode for all channels. */
    public RoomOptions withSlowMode(Duration value) {
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                Optional.of(value),
                slowModeByChannel,
                slowModeResets,
                markerInterval,
                compactAfter,
                ephemeralInMemory,
                normalizeReactions);
    }

    /** With this slow mode for one channel, named without the namespace. */
    public RoomOptions withSlowMode(String name, Duration value) {
        Map<String, Duration> byChannel = new HashMap<>(slowModeByChannel);
        byChannel.put(name, value);
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                slowMode,
                byChannel,
                Sets.difference(slowModeResets, Set.of(name)),
                markerInterval,
                compactAfter,
                ephemeralInMemory,
                normalizeReactions);
    }

    /** For a change: returns one channel to the slow mode of the namespace. */
    public RoomOptions withSlowModeReset(String name) {
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                slowMode,
                Maps.filterKeys(slowModeByChannel, other -> !other.equals(name)),
                Sets.union(slowModeResets, Set.of(name)),
                markerInterval,
                compactAfter,
                ephemeralInMemory,
                normalizeReactions);
    }

    /** With this interval between read markers. */
    public RoomOptions withMarkerInterval(Duration value) {
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                slowMode,
                slowModeByChannel,
                slowModeResets,
                Optional.of(value),
                compactAfter,
                ephemeralInMemory,
                normalizeReactions);
    }

    /** With compaction after this time. */
    public RoomOptions withCompactAfter(Duration value) {
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                slowMode,
                slowModeByChannel,
                slowModeResets,
                markerInterval,
                Optional.of(value),
                ephemeralInMemory,
                normalizeReactions);
    }

    /** With ephemeral messages that bypass the log, or not. */
    public RoomOptions withEphemeralInMemory(boolean value) {
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                slowMode,
                slowModeByChannel,
                slowModeResets,
                markerInterval,
                compactAfter,
                Optional.of(value),
                normalizeReactions);
    }

    /** With normalised reactions, or not. */
    public RoomOptions withNormalizeReactions(boolean value) {
        return new RoomOptions(
                userConnectionsMax,
                userWritesPerSecond,
                slowMode,
                slowModeByChannel,
                slowModeResets,
                markerInterval,
                compactAfter,
                ephemeralInMemory,
                Optional.of(value));
    }
}

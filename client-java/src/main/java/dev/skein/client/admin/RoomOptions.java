package dev.skein.client.admin;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A namespace's limits for users, and how its rooms keep their state. Zero and false mean off. What is empty is off in
 * a new namespace, and stays as it is in a change.
 *
 * @param userConnectionsMax connections of a user on one node, if their token has a permission in the namespace
 * @param userWritesPerSecond messages and changes of a user through one node
 * @param slowMode least time between two messages of a user in a channel; moderators are exempt
 * @param slowModeByChannel replaces that for single channels, named without the namespace
 * @param slowModeResets in a change: channels that return to the slow mode of the namespace
 * @param markerInterval least time between two read markers of a user in a channel
 * @param compactAfter for how long withdrawn reactions and deletions stay; zero means one day
 * @param ephemeralInMemory ephemeral messages from gateways and the server API bypass the log
 * @param participants only a room's participants and services may read and write it; fixed at creation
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
        Optional<Boolean> participants) {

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
        return with(copy -> copy.userConnectionsMax = OptionalInt.of(value));
    }

    /** With this limit of a user's writes. Five seconds' worth may come at once. */
    public RoomOptions withUserWritesPerSecond(int value) {
        return with(copy -> copy.userWritesPerSecond = OptionalInt.of(value));
    }

    /** With this slow mode for all channels. */
    public RoomOptions withSlowMode(Duration value) {
        return with(copy -> copy.slowMode = Optional.of(value));
    }

    /** With this slow mode for one channel, named without the namespace. */
    public RoomOptions withSlowMode(String name, Duration value) {
        return with(copy -> {
            copy.slowModeByChannel.put(name, value);
            copy.slowModeResets.remove(name);
        });
    }

    /** For a change: returns one channel to the slow mode of the namespace. */
    public RoomOptions withSlowModeReset(String name) {
        return with(copy -> {
            copy.slowModeByChannel.remove(name);
            copy.slowModeResets.add(name);
        });
    }

    /** With this interval between read markers. */
    public RoomOptions withMarkerInterval(Duration value) {
        return with(copy -> copy.markerInterval = Optional.of(value));
    }

    /** With compaction after this time. */
    public RoomOptions withCompactAfter(Duration value) {
        return with(copy -> copy.compactAfter = Optional.of(value));
    }

    /** With ephemeral messages that bypass the log, or not. */
    public RoomOptions withEphemeralInMemory(boolean value) {
        return with(copy -> copy.ephemeralInMemory = Optional.of(value));
    }

    /** With rooms that have participants, or not. */
    public RoomOptions withParticipants(boolean value) {
        return with(copy -> copy.participants = Optional.of(value));
    }

    /** With the options that are set in {@code later}, and otherwise these. */
    RoomOptions overriddenBy(RoomOptions later) {
        return with(copy -> {
            later.userConnectionsMax.ifPresent(value -> copy.userConnectionsMax = OptionalInt.of(value));
            later.userWritesPerSecond.ifPresent(value -> copy.userWritesPerSecond = OptionalInt.of(value));
            copy.slowMode = later.slowMode.or(this::slowMode);
            copy.slowModeByChannel.keySet().removeAll(later.slowModeResets);
            copy.slowModeByChannel.putAll(later.slowModeByChannel);
            copy.slowModeResets.removeAll(later.slowModeByChannel.keySet());
            copy.slowModeResets.addAll(later.slowModeResets);
            copy.markerInterval = later.markerInterval.or(this::markerInterval);
            copy.compactAfter = later.compactAfter.or(this::compactAfter);
            copy.ephemeralInMemory = later.ephemeralInMemory.or(this::ephemeralInMemory);
            copy.participants = later.participants.or(this::participants);
        });
    }

    private RoomOptions with(Consumer<Copy> change) {
        Copy copy = new Copy(this);
        change.accept(copy);
        return new RoomOptions(
                copy.userConnectionsMax,
                copy.userWritesPerSecond,
                copy.slowMode,
                copy.slowModeByChannel,
                copy.slowModeResets,
                copy.markerInterval,
                copy.compactAfter,
                copy.ephemeralInMemory,
                copy.participants);
    }

    private static final class Copy {
        OptionalInt userConnectionsMax;
        OptionalInt userWritesPerSecond;
        Optional<Duration> slowMode;
        final Map<String, Duration> slowModeByChannel;
        final Set<String> slowModeResets;
        Optional<Duration> markerInterval;
        Optional<Duration> compactAfter;
        Optional<Boolean> ephemeralInMemory;
        Optional<Boolean> participants;

        Copy(RoomOptions of) {
            userConnectionsMax = of.userConnectionsMax;
            userWritesPerSecond = of.userWritesPerSecond;
            slowMode = of.slowMode;
            slowModeByChannel = new HashMap<>(of.slowModeByChannel);
            slowModeResets = new HashSet<>(of.slowModeResets);
            markerInterval = of.markerInterval;
            compactAfter = of.compactAfter;
            ephemeralInMemory = of.ephemeralInMemory;
            participants = of.participants;
        }
    }
}

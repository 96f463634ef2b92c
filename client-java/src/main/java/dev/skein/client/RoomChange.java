package dev.skein.client;

import dev.skein.core.Checks;
import java.time.Duration;
import java.util.Optional;

/**
 * A change of a room or of one of its participants. Send it with {@link dev.skein.client.Rooms#change}.
 *
 * @param user whom it concerns; empty if that is its author
 * @param role for {@link Action#ADD} and {@link Action#SET_ROLE}
 * @param mute for {@link Action#MUTE}
 * @param settings for {@link Action#CREATE} and {@link Action#UPDATE}
 * @param expectedVersion for {@link Action#UPDATE}; 0: any
 * @param message the serial for {@link Action#PIN} and {@link Action#UNPIN}
 * @param own for {@link Action#LEAVE} and {@link Action#PREFER}
 */
public record RoomChange(
        Action action,
        String user,
        RoomRole role,
        Duration mute,
        Settings settings,
        long expectedVersion,
        long message,
        Own own) {

    /**
     * The settings that a change gives. An update keeps the others.
     *
     * @param open whether any user may join
     * @param hideHistory whether users who join from now on see only what follows
     * @param description JSON of at most 2 KiB
     * @param slowMode the least time between two messages of a member
     * @param moderatorsOnly whether members may only read and react
     */
    public record Settings(
            Optional<Boolean> open,
            Optional<Boolean> hideHistory,
            Optional<String> description,
            Optional<Duration> slowMode,
            Optional<Boolean> moderatorsOnly) {
        static final Settings NONE =
                new Settings(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());
    }

    /**
     * What its author chooses for themselves.
     *
     * @param stayOut no other user may add them again
     * @param favorite whether the room comes before the others in their list
     * @param silenced whether only the room's mentions count towards their totals
     */
    public record Own(boolean stayOut, Optional<Boolean> favorite, Optional<Boolean> silenced) {
        static final Own NONE = new Own(false, Optional.empty(), Optional.empty());
    }

    public RoomChange {
        Args.wellFormed("user", user);
        settings.description.ifPresent(json -> Args.wellFormed("description", json));
        Checks.check(!mute.isNegative(), "mute", mute, "zero or more");
    }

    /** The kinds of room change. */
    public enum Action {
        /** A kind that a later release has added. */
        UNKNOWN,
        CREATE,
        OPEN_DIRECT,
        UPDATE,
        ADD,
        JOIN,
        LEAVE,
        REMOVE,
        SET_ROLE,
        MUTE,
        BAN,
        UNBAN,
        MARK_UNREAD,
        FORGET,
        DELETE,
        HAND_OVER,
        PREFER,
        PIN,
        UNPIN
    }

    /** Creates a private room that shows its history. Its author, if it has one, becomes the owner. */
    public static RoomChange create() {
        return of(Action.CREATE, "");
    }

    /** Replaces the settings that are then given. */
    public static RoomChange update() {
        return of(Action.UPDATE, "");
    }

    /** Makes a user a member. One who is a participant already keeps their role. */
    public static RoomChange add(String user) {
        return of(Action.ADD, user);
    }

    /** The same with a role. */
    public static RoomChange add(String user, RoomRole role) {
        return of(Action.ADD, user, role, Duration.ZERO);
    }

    /** Makes the author a member of an open room. */
    public static RoomChange join() {
        return of(Action.JOIN, "");
    }

    /** Ends the author's participation. */
    public static RoomChange leave() {
        return of(Action.LEAVE, "");
    }

    /** From its serial on, the user writes nothing to the room and is sent nothing of it. */
    public static RoomChange remove(String user) {
        return of(Action.REMOVE, user);
    }

    /** Gives a participant another role. */
    public static RoomChange setRole(String user, RoomRole role) {
        return of(Action.SET_ROLE, user, role, Duration.ZERO);
    }

    /** Keeps a participant from writing, for at most a year. Zero ends a mute. */
    public static RoomChange mute(String user, Duration duration) {
        return of(Action.MUTE, user, RoomRole.NONE, duration);
    }

    /** Removes a user, who cannot return or be added until the ban is lifted. */
    public static RoomChange ban(String user) {
        return of(Action.BAN, user);
    }

    /** Lifts a ban. It does not add the user. */
    public static RoomChange unban(String user) {
        return of(Action.UNBAN, user);
    }

    /** Flags the room in the author's list, until their next read marker. */
    public static RoomChange markUnread() {
        return of(Action.MARK_UNREAD, "");
    }

    /** Deletes the room with its messages and participants, and frees its name. */
    public static RoomChange delete() {
        return of(Action.DELETE, "");
    }

    /** Makes a participant an owner, and the author a moderator. */
    public static RoomChange handOver(String user) {
        return of(Action.HAND_OVER, user);
    }

    /** Ends the author's participation. No other user can add them again. */
    public static RoomChange stayOut() {
        return of(Action.LEAVE, 0, new Own(true, Optional.empty(), Optional.empty()));
    }

    /** Puts the room before the others in the author's list, or not. */
    public static RoomChange favorite(boolean value) {
        return of(Action.PREFER, 0, new Own(false, Optional.of(value), Optional.empty()));
    }

    /** Leaves the room's unread messages out of the author's totals, or not. */
    public static RoomChange silenced(boolean value) {
        return of(Action.PREFER, 0, new Own(false, Optional.empty(), Optional.of(value)));
    }

    /** Pins the message with this serial. */
    public static RoomChange pin(long serial) {
        return of(Action.PIN, serial, Own.NONE);
    }

    /** Removes its pin. */
    public static RoomChange unpin(long serial) {
        return of(Action.UNPIN, serial, Own.NONE);
    }

    /** Any action that names a user, and needs nothing else. */
    public static RoomChange of(Action action, String user) {
        return of(action, user, RoomRole.NONE, Duration.ZERO);
    }

    /** For a creation or an update. */
    public RoomChange withOpen(boolean value) {
        return with(new Settings(
                Optional.of(value), hideHistory(), description(), settings.slowMode, settings.moderatorsOnly));
    }

    /** For a creation or an update. */
    public RoomChange withHideHistory(boolean value) {
        return with(
                new Settings(open(), Optional.of(value), description(), settings.slowMode, settings.moderatorsOnly));
    }

    /** For a creation or an update. The empty string removes the description. */
    public RoomChange withDescription(String json) {
        return with(new Settings(open(), hideHistory(), Optional.of(json), settings.slowMode, settings.moderatorsOnly));
    }

    /** For a creation or an update. At most 6 hours; zero ends it. */
    public RoomChange withSlowMode(Duration pause) {
        return with(new Settings(open(), hideHistory(), description(), Optional.of(pause), settings.moderatorsOnly));
    }

    /** For a creation or an update. */
    public RoomChange withModeratorsOnly(boolean value) {
        return with(new Settings(open(), hideHistory(), description(), settings.slowMode, Optional.of(value)));
    }

    /** An update that fails with {@link Reason#VERSION_CONFLICT} unless the room has this {@link Room#version}. */
    public RoomChange ifVersion(long version) {
        Checks.check(version >= 1, "version", version, "1 or more");
        return new RoomChange(action, user, role, mute, settings, version, message, own);
    }

    /** Of its settings. */
    public Optional<Boolean> open() {
        return settings.open;
    }

    /** Of its settings. */
    public Optional<Boolean> hideHistory() {
        return settings.hideHistory;
    }

    /** Of its settings. */
    public Optional<String> description() {
        return settings.description;
    }

    private RoomChange with(Settings given) {
        return new RoomChange(action, user, role, mute, given, expectedVersion, message, own);
    }

    private static RoomChange of(Action action, String user, RoomRole role, Duration mute) {
        return new RoomChange(action, user, role, mute, Settings.NONE, 0, 0, Own.NONE);
    }

    private static RoomChange of(Action action, long message, Own own) {
        return new RoomChange(action, "", RoomRole.NONE, Duration.ZERO, Settings.NONE, 0, message, own);
    }
}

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
 * @param open whether any user may join
 * @param hideHistory whether users who join from now on see only what follows
 * @param description JSON of at most 2 KiB
 */
public record RoomChange(
        Action action,
        String user,
        RoomRole role,
        Duration mute,
        Optional<Boolean> open,
        Optional<Boolean> hideHistory,
        Optional<String> description) {

    public RoomChange {
        Args.wellFormed("user", user);
        description.ifPresent(json -> Args.wellFormed("description", json));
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
        FORGET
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

    /** Any action that names a user, and needs nothing else. */
    public static RoomChange of(Action action, String user) {
        return of(action, user, RoomRole.NONE, Duration.ZERO);
    }

    /** For a creation or an update. */
    public RoomChange withOpen(boolean value) {
        return new RoomChange(action, user, role, mute, Optional.of(value), hideHistory, description);
    }

    /** For a creation or an update. */
    public RoomChange withHideHistory(boolean value) {
        return new RoomChange(action, user, role, mute, open, Optional.of(value), description);
    }

    /** For a creation or an update. The empty string removes the description. */
    public RoomChange withDescription(String json) {
        return new RoomChange(action, user, role, mute, open, hideHistory, Optional.of(json));
    }

    private static RoomChange of(Action action, String user, RoomRole role, Duration mute) {
        return new RoomChange(action, user, role, mute, Optional.empty(), Optional.empty(), Optional.empty());
    }
}

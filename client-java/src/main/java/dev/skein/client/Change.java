package dev.skein.client;

import dev.skein.core.Checks;
import java.util.Optional;

/**
 * What a message does to an earlier one of its channel, in a namespace with changes. Publish it with {@link
 * OutgoingMessage#withChange} or {@link OutgoingMessage#ofChange}. Immutable.
 *
 * @param target the serial of the original message
 * @param reaction empty unless it adds or takes back a reaction
 * @param expectedVersion 0: any
 * @param moderator whether the message may be another author's
 * @param epoch in which the target was seen; 0: any
 * @param room for the kind {@link Kind#ROOM}, whose target is 0
 */
public record Change(
        Kind kind,
        long target,
        String reaction,
        long expectedVersion,
        boolean moderator,
        long epoch,
        Optional<RoomChange> room) {

    public Change {
        Args.wellFormed("reaction", reaction);
    }

    /** The kinds of change. */
    public enum Kind {
        EDIT,
        APPEND,
        DELETE,
        REACT,
        UNREACT,
        READ,
        /** A kind that a later release has added. */
        UNKNOWN,
        /** A {@link RoomChange}. Only a namespace with participants has any. */
        ROOM
    }

    /** Replaces the payload and everything appended to it. */
    public static Change edit(long target) {
        return of(Kind.EDIT, target, "");
    }

    /** Adds a payload to the end. */
    public static Change append(long target) {
        return of(Kind.APPEND, target, "");
    }

    /** Deletes the message and its earlier changes. */
    public static Change delete(long target) {
        return of(Kind.DELETE, target, "");
    }

    /** Adds the user's reaction, of at most 64 bytes. A repeat gets the first receipt as a duplicate. */
    public static Change react(long target, String reaction) {
        return of(Kind.REACT, target, reaction);
    }

    /** Takes the user's reaction back. */
    public static Change unreact(long target, String reaction) {
        return of(Kind.UNREACT, target, reaction);
    }

    /** Moves the user's read marker forward to a serial. */
    public static Change read(long through) {
        return of(Kind.READ, through, "");
    }

    /** Changes the room or one of its participants. */
    public static Change ofRoom(RoomChange change) {
        return new Change(Kind.ROOM, 0, "", 0, false, 0, Optional.of(change));
    }

    /** Fails with {@link Reason#VERSION_CONFLICT} unless the message has this {@link FoldedMessage#version}. */
    public Change ifVersion(long version) {
        Checks.check(version >= 1, "version", version, "1 or more");
        return new Change(kind, target, reaction, version, moderator, epoch, room);
    }

    /** Also for another author's message, or for all users' reaction. Needs the permission {@code delete}. */
    public Change asModerator() {
        return new Change(kind, target, reaction, expectedVersion, true, epoch, room);
    }

    /** Fails if a restore or a forced recovery has given the target's serial to another message since this epoch. */
    public Change inEpoch(long seenIn) {
        return new Change(kind, target, reaction, expectedVersion, moderator, seenIn, room);
    }

    private static Change of(Kind kind, long target, String reaction) {
        Checks.check(target >= 1, "target", target, "a serial, from 1");
        return new Change(kind, target, reaction, 0, false, 0, Optional.empty());
    }
}

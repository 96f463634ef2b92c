package dev.skein.client;

/** What a participant of a room may do. Each role includes the earlier ones. */
public enum RoomRole {
    /** No participant, or a role that a later release has added. */
    NONE,
    /** Reads and writes. */
    MEMBER,
    /** Adds, removes, mutes and bans members, edits the description, and changes anybody's messages. */
    MODERATOR,
    /** Changes the settings, and the roles of all but other owners. */
    OWNER
}

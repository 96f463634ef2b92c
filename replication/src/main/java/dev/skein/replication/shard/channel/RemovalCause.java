package dev.skein.replication.shard.channel;

/** Why apply puts messages into a gap. It is finer than the cause that readers see, and is not stored. */
public enum RemovalCause {
    /** A deletion or purge of a range. */
    DELETED,
    /** A {@code delete} change. */
    DELETED_BY_CHANGE,
    /** A later message has the same key. */
    SUPERSEDED,
    /** A limit by count or bytes, or the leader's cleanup, has found that their time to live has passed. */
    EXPIRED,
    /** They are changes of a message that was deleted or has expired. */
    WITH_ORIGINAL,
    /** They are changes of a message that retention has trimmed. */
    WITH_TRIMMED_ORIGINAL,
    /** They are edits and appends that had reached their limit, and a further edit has replaced them. */
    REPLACED_BY_EDIT,
    /** They are read markers, and the same user has sent a later one. */
    REPLACED_BY_MARKER,
    /** They are deletions or withdrawn reactions, and readers have had time to see them. */
    COMPACTED,
    /** A moderator has removed their reaction for all users. */
    REACTION_CLEARED,
    /** A dead letter was retracted, or has reached its end of life. */
    LETTER_ENDED,
    /** The backup that is being restored had lost them already. */
    RESTORED
}

package dev.skein.client;

/** Why messages can't be delivered any more. */
public enum GapCause {
    /** The server gave a cause that this client doesn't know. */
    UNKNOWN,
    /** Retention removed them. */
    RETENTION,
    /** Their time to live passed. */
    EXPIRED,
    /** The channel's history was broken; delivery goes on in a new epoch. */
    NEW_EPOCH,
    /** They were deleted or purged. */
    DELETED,
    /** A later message with the same key replaced each of them. */
    SUPERSEDED,
    /** The subscription was further behind than {@link SummaryOptions#behindMax}. They are still in the history. */
    SKIPPED,
    /** The room hides them from this user, who joined later. That includes later changes of those messages. */
    BEFORE_JOIN
}

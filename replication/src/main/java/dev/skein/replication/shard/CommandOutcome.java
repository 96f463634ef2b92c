package dev.skein.replication.shard;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.RemovalResult;

/** What became of an entry that deletes or restores messages. */
public sealed interface CommandOutcome {

    /** The messages are deleted, now or by an earlier request with the same id. */
    record Removed(RemovalResult result) implements CommandOutcome {}

    /** The restore has come this far. */
    record Imported(long through) implements CommandOutcome {}

    /** It was refused, or its outcome isn't known; the error says which. */
    record Refused(Error error) implements CommandOutcome {}

    /** A command without a result was applied. */
    record Applied() implements CommandOutcome {}
}

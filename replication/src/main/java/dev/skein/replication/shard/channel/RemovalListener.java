package dev.skein.replication.shard.channel;

import dev.skein.proto.client.v1.HistoryGap;

/**
 * Is told when messages leave a channel: from its middle into a gap, or from its beginning by trimming. Decide by a
 * switch expression over the causes, without a default, so that a new cause makes every listener decide again.
 *
 * <p>Called by the apply thread. The order of calls enters the digest.
 */
public interface RemovalListener {

    /** The readable messages of a range, if it has any, are about to be put into a gap. */
    default void beforeHide(ChannelHead head, long first, long last, RemovalCause cause) {}

    /** A range is in a gap. A deletion's range can begin with messages that were trimmed before. */
    default void hidden(ChannelHead head, HistoryGap range, RemovalCause cause) {}

    /** The channel's oldest run is gone. The argument is valid only during the call. */
    default void trimmed(ChannelHead head, TrimmedRun run) {}
}

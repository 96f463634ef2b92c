package dev.skein.replication;

import dev.skein.proto.client.v1.GapCause;
import java.util.concurrent.TimeUnit;

/**
 * The rule for copies in memory of a message that its shard has removed. Nobody gets a deleted or expired message. A
 * message can be trimmed or superseded by the very batch that stores it, so such a message still goes to subscribers
 * that keep up: those that were attached before the removal, and take it within {@link #NANOS} of its arrival.
 */
public final class RemovalGrace {

    /** How far a subscriber that keeps up may be behind. */
    public static final long NANOS = TimeUnit.SECONDS.toNanos(3);

    private RemovalGrace() {}

    /** Whether subscribers that keep up still get a message that was removed for this cause. */
    public static boolean appliesTo(GapCause cause) {
        return cause == GapCause.GAP_CAUSE_RETENTION || cause == GapCause.GAP_CAUSE_SUPERSEDED;
    }
}

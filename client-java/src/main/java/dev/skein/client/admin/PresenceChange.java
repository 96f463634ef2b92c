package dev.skein.client.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Changes single settings of a {@link Presence}. Empty ones keep their value.
 *
 * @param enabled whether channels track their members
 * @param lease zero: the default
 * @param membersMax 0: the default
 * @param joinLeave whether subscribers can ask for join and leave events
 * @param forceJoinLeave whether all subscribers that may see presence get them
 */
public record PresenceChange(
        Optional<Boolean> enabled,
        Optional<Duration> lease,
        OptionalInt membersMax,
        Optional<Boolean> joinLeave,
        Optional<Boolean> forceJoinLeave) {

    /** No change yet. */
    public static PresenceChange none() {
        return new PresenceChange(
                Optional.empty(), Optional.empty(), OptionalInt.empty(), Optional.empty(), Optional.empty());
    }

    /** Switches presence on or off. */
    public PresenceChange withEnabled(boolean enabled) {
        return new PresenceChange(Optional.of(enabled), lease, membersMax, joinLeave, forceJoinLeave);
    }

    /** Sets how long the members of a failed node stay listed. */
    public PresenceChange withLease(Duration lease) {
        return new PresenceChange(enabled, Optional.of(lease), membersMax, joinLeave, forceJoinLeave);
    }

    /** Sets the member limit of a channel. */
    public PresenceChange withMembersMax(int membersMax) {
        return new PresenceChange(enabled, lease, OptionalInt.of(membersMax), joinLeave, forceJoinLeave);
    }

    /** Switches requested join and leave events on or off. */
    public PresenceChange withJoinLeave(boolean joinLeave) {
        return new PresenceChange(enabled, lease, membersMax, Optional.of(joinLeave), forceJoinLeave);
    }

    /** Switches join and leave events for all on or off. */
    public PresenceChange withForceJoinLeave(boolean forceJoinLeave) {
        return new PresenceChange(enabled, lease, membersMax, joinLeave, Optional.of(forceJoinLeave));
    }
}

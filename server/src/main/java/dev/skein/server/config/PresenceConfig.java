package dev.skein.server.config;

import dev.skein.proto.admin.v1.Presence;
import java.time.Duration;

/**
 * Whether and how a new namespace's channels know who is in them.
 *
 * @param enabled off without a word about it, on with one
 * @param lease how long members of a lost node are seen
 * @param membersMax in one channel
 * @param joinLeave who is told who comes and goes
 */
record PresenceConfig(boolean enabled, Duration lease, int membersMax, JoinLeave joinLeave) {

    /** Subscribers that are told who comes and goes. */
    enum JoinLeave {
        NONE,
        /** Those that ask for it. */
        ASKED,
        ALL
    }

    static final PresenceConfig OFF =
            new PresenceConfig(false, Options.LEASE.fallback, Options.MEMBERS_MAX.fallback.intValue(), JoinLeave.NONE);

    static PresenceConfig read(Section namespace) {
        Section section = namespace.section(Options.PRESENCE);
        return new PresenceConfig(
                section.get(Options.ENABLED, namespace.has(Options.PRESENCE)),
                section.get(Options.LEASE),
                section.integer(Options.MEMBERS_MAX),
                section.get(Options.JOIN_LEAVE));
    }

    Presence toProto() {
        return Presence.newBuilder()
                .setEnabled(enabled)
                .setLeaseMs(lease.toMillis())
                .setMembersMax(membersMax)
                .setJoinLeave(joinLeave != JoinLeave.NONE)
                .setForceJoinLeave(joinLeave == JoinLeave.ALL)
                .build();
    }
}

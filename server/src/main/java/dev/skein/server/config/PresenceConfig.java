package dev.skein.server.config;

import dev.skein.core.Limits;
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
            new PresenceConfig(false, ClusterDefaults.PRESENCE_LEASE, ClusterDefaults.PRESENCE_MEMBERS, JoinLeave.NONE);

    static PresenceConfig read(Section section) {
        PresenceConfig presence = new PresenceConfig(
                section.flag("enabled", true),
                section.duration(
                        "lease",
                        OFF.lease,
                        Duration.ofMillis(Limits.PRESENCE_LEASE_MS_MIN),
                        Duration.ofMillis(Limits.PRESENCE_LEASE_MS_MAX)),
                (int) section.number("membersMax", OFF.membersMax, 1, Limits.MEMBERS_CEILING),
                section.word("joinLeave", JoinLeave.class, OFF.joinLeave));
        section.refuseUnknownKeys();
        return presence;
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

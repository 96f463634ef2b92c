package dev.skein.systemtests.faults.plan;

import java.util.Locale;
import java.util.Set;

/** What can be done to a cluster or by hostile clients. */
public enum FaultKind {
    KILL_NODE(Family.PROCESS, true, "one node's process ends with SIGKILL and is started again"),
    KILL_LEADER(Family.PROCESS, true, "the same, for a leader"),
    KILL_REGION(Family.PROCESS, true, "all processes of a region end at once"),
    KILL_HOME_REGION(Family.PROCESS, true, "all processes of the first region end at once"),
    KILL_TWO_NODES(Family.PROCESS, true, "two nodes of different regions end at once, which five voters survive"),
    KILL_ALL(Family.PROCESS, false, "all processes end at once"),
    KILL_ALL_HOME_LAST(Family.PROCESS, false, "all processes end at once, and the first region starts again last"),
    RESTART_NODE(Family.PROCESS, true, "a node is asked to stop and started again"),
    ROLLING_RESTART(Family.PROCESS, true, "every node in turn is asked to stop and started again"),
    PAUSE_NODE(Family.PROCESS, true, "a node is paused (SIGSTOP) and resumed"),
    PAUSE_LEADER(Family.PROCESS, true, "the same, for a leader"),
    PAUSE_REGION(Family.PROCESS, true, "all processes of a region are paused"),
    PAUSE_ALL(Family.PROCESS, false, "all processes are paused"),
    STUTTERING_LEADER(Family.PROCESS, true, "a leader pauses briefly, as in long garbage collections or without CPU"),
    CUT_NODE(Family.NETWORK, true, "a node is partitioned from all others"),
    CUT_REGION(Family.NETWORK, true, "a region is partitioned from all others"),
    CUT_ALL_REGIONS(Family.NETWORK, false, "all regions are partitioned from each other"),
    DEAF_REGION(Family.NETWORK, true, "a region can send but not receive"),
    MUTE_REGION(Family.NETWORK, true, "a region can receive but not send"),
    DEAF_LEADER(Family.NETWORK, true, "a leader can send but not receive"),
    MUTE_LEADER(Family.NETWORK, true, "a leader can receive but not send"),
    PARTIAL_CUT(Family.NETWORK, true, "two nodes can't reach each other, all others can"),
    BRIDGE(Family.NETWORK, true, "two regions can't reach each other, a third one reaches both"),
    MAJORITY_RING(Family.NETWORK, false, "each node reaches another majority of the nodes"),
    SWIZZLE(Family.NETWORK, false, "nodes are cut off one after the other and come back in another order"),
    FLAPPING_LINK(Family.NETWORK, true, "a region's links flap"),
    BROKEN_CONNECTIONS(Family.NETWORK, true, "all connections of a region break, again and again"),
    SLOW_LINK(Family.NETWORK, true, "a region's links take four times as long, with jitter"),
    LOSSY_LINK(Family.NETWORK, true, "a region's links lose packets in bursts"),
    NARROW_LINK(Family.NETWORK, true, "a region's links have little bandwidth"),
    TRANSFER_STORM(Family.CONTROL, true, "leaderships are handed to random voters, five a second"),
    MOVE_HOME(Family.CONTROL, true, "a namespace moves to another home region and back: voters change under load"),
    DRAIN_NODE(Family.CONTROL, true, "a node hands over leaderships and clients, and rejoins"),
    SNAPSHOTS(Family.CONTROL, true, "every node takes snapshots again and again"),
    RECONNECT_STORM(Family.CLIENT, true, "all clients of a region look for another node, again and again"),
    SLOW_CONSUMERS(Family.CLIENT, true, "subscribers with endless demand stop reading"),
    ACK_LOSS(Family.CLIENT, true, "responses to publishes are lost; they are sent again in another region"),
    ZOMBIE_PRODUCERS(Family.CLIENT, true, "two clients publish with one producer's identity"),
    CUT_LOG(Family.STORAGE, true, "a stopped node's newest log file loses a good part of its end"),
    TORN_LOG(Family.STORAGE, true, "a stopped node's log loses its last bytes, as if they had never been synced"),
    FLIP_LOG(Family.STORAGE, true, "a bit of a stopped node's log flips"),
    MISSING_LOG(Family.STORAGE, true, "a file of a stopped node's log is gone"),
    FLIP_VOTE(Family.STORAGE, true, "bits of a stopped node's term and vote flip"),
    MISSING_VOTE(Family.STORAGE, true, "a stopped node's term and vote are gone"),
    FLIP_STORE(Family.STORAGE, true, "bits of a stopped node's message index flip"),
    FLIP_SNAPSHOT(Family.STORAGE, true, "a bit of a stopped node's snapshot flips"),
    FLIP_LOG_INDEX(Family.STORAGE, true, "a bit of a node's log index flips, while it runs and while it is down"),
    CUT_LOG_INDEX(Family.STORAGE, true, "a file of a node's log index is truncated, likewise"),
    MISSING_LOG_INDEX(Family.STORAGE, true, "a file of a node's log index is deleted, likewise"),
    FLIP_MESSAGE_INDEX(Family.STORAGE, true, "a bit of a shard's index file flips, likewise"),
    CUT_MESSAGE_INDEX(Family.STORAGE, true, "a shard's index file is truncated, likewise"),
    MISSING_MESSAGE_INDEX(Family.STORAGE, true, "a shard's index file is deleted, likewise"),
    MISSING_IDENTITY(Family.STORAGE, true, "a stopped node's identity file is gone"),
    ROLLED_BACK(Family.STORAGE, true, "a stopped node's directory is an older copy of itself"),
    SWAPPED(Family.STORAGE, false, "two stopped nodes have each other's directories"),
    WIPED(Family.STORAGE, true, "a stopped node's directory is empty"),
    DISK_STALL(Family.STORAGE, true, "a leader's disk stalls: writes and syncs do not return"),
    DISK_FULL(Family.STORAGE, true, "a leader's disk has almost no free space"),
    NO_SPACE(Family.STORAGE, true, "a leader's disk is full all of a sudden: writes fail"),
    IO_ERROR(Family.STORAGE, true, "syncs of a leader's disk fail"),
    BIT_ROT(Family.STORAGE, true, "a bit flips in an old file of a running node's log"),
    ROT_EVERYWHERE(Family.STORAGE, true, "the same on every node at once, each in another place"),
    AMNESIA(
            Family.STORAGE,
            false,
            "a region that acknowledged loses its disks while another is behind and the last is down"),
    QUIET_SPELL(Family.LONG, false, "nobody publishes for over a minute; then a leader restarts and leads again"),
    LONG_KILL(Family.LONG, true, "a region's processes are down for two to three minutes"),
    LONG_CUT(Family.LONG, true, "a region is cut off for two to three minutes"),

    LONG_SLOW_LINK(Family.LONG, true, "a region's links are slow for a minute, with bulk traffic"),
    LONG_LOSSY_LINK(Family.LONG, true, "a region's links lose packets for a minute, with bulk traffic"),
    LONG_NARROW_LINK(Family.LONG, true, "a region's links have little bandwidth for a minute, with bulk traffic"),
    LONG_FLAPPING_LINK(Family.LONG, true, "a region's links flap for a minute, with bulk traffic"),
    LONG_SLOW_CLIENTS(Family.LONG, true, "a region's clients have slow links for a minute, with bulk traffic"),
    LONG_LOSSY_CLIENTS(Family.LONG, true, "a region's clients lose packets for a minute, with bulk traffic"),
    LONG_NARROW_CLIENTS(Family.LONG, true, "a region's clients have little bandwidth for a minute, with bulk traffic"),
    LONG_FLAPPING_CLIENTS(Family.LONG, true, "the links of a region's clients flap for a minute, with bulk traffic"),
    LONG_SLOW_SYNC(Family.LONG, true, "each sync of a leader's disk takes 300 ms for a minute, with bulk traffic"),
    UPGRADE_NODE(Family.UPGRADE, true, "a node of the released build restarts on this build"),
    ROLL_BACK_NODE(Family.UPGRADE, true, "a node of this build restarts on the released build"),
    KILL_RELEASED_NODE(Family.UPGRADE, true, "a node of the released build is killed in a mixed cluster"),
    KILL_UPGRADED_NODE(Family.UPGRADE, true, "a node of this build is killed in a mixed cluster"),
    WIPE_RELEASED_NODE(Family.UPGRADE, true, "a node of the released build loses its data and installs snapshots"),
    WIPE_UPGRADED_NODE(Family.UPGRADE, true, "a node of this build loses its data and installs snapshots"),

    ADD_NODE(Family.CHANGE, true, "a storage node joins"),
    REPLACE_FOUNDER(Family.CHANGE, true, "a storage node joins, and a founder is removed"),
    CHANGE_ADDRESS(Family.CHANGE, true, "a founder restarts at a new address"),
    ADD_REGION(Family.CHANGE, true, "a region and its nodes are added"),
    REMOVE_REGION(Family.CHANGE, true, "the first region is removed"),
    MOVE_PUBLISHERS(Family.CHANGE, true, "publishers move from the first region to the last"),
    SPLIT_PUBLISHERS(Family.CHANGE, true, "the first and the last region publish equally"),
    SCALE_GATEWAYS(Family.CHANGE, true, "gateways join and leave"),

    POWER_CUT_NODE(Family.MACHINE, true, "a node loses its power, and what it had not synced"),
    POWER_CUT_REGION(Family.MACHINE, true, "all nodes of a region lose their power at once"),
    POWER_CUT_ALL(Family.MACHINE, false, "all nodes lose their power at once"),
    POWER_CUT_AMNESIA(Family.MACHINE, false, "a node that lost its power makes a majority with one that knows less"),
    BLACKOUT(Family.MACHINE, false, "all nodes lose their power when they hold many messages"),
    FROZEN_DISK(Family.MACHINE, true, "writes to a leader's disk wait"),
    SLOW_DISK(Family.MACHINE, true, "a node's disk takes few writes a second"),
    TRUE_IO_ERROR(Family.MACHINE, true, "a node's device answers writes with errors"),
    CLOCK_JUMP(Family.MACHINE, true, "a node's wall clock jumps, and back"),
    CLOCK_DRIFT(Family.MACHINE, true, "a node's wall clock runs too fast or too slow"),
    UNPLUGGED_NODE(Family.MACHINE, true, "a node's network cable is pulled"),
    UNPLUGGED_REGION(Family.MACHINE, true, "the network cables of a region's nodes are pulled");

    /** Who does it. */
    public enum Family {
        PROCESS,
        NETWORK,
        CONTROL,
        CLIENT,
        STORAGE,
        /** Takes minutes. */
        LONG,
        /** A step of a rolling upgrade. */
        UPGRADE,
        /** A planned change of the topology or the traffic. */
        CHANGE,
        /** Needs root. */
        MACHINE
    }

    /** Half-dead ways and disks, which nobody reports as dead. */
    private static final Set<FaultKind> HALF_DEAD =
            Set.of(DISK_STALL, DEAF_REGION, MUTE_REGION, DEAF_LEADER, MUTE_LEADER, PARTIAL_CUT, BRIDGE);

    private static final long HALF_DEAD_STANDSTILL_MILLIS = 3_000;

    private final Family family;
    private final boolean survivable;
    private final String line;

    FaultKind(Family family, boolean survivable, String line) {
        this.family = family;
        this.survivable = survivable;
        this.line = line;
    }

    public Family family() {
        return family;
    }

    /** Zones a region without which it would be less than it says: with one, each region has one voter, wherever the home is. */
    int zones() {
        return this == KILL_TWO_NODES || this == MOVE_HOME ? 2 : 1;
    }

    /** Whether publishing has to go on under it, when nothing else is wrong. */
    boolean isSurvivable() {
        return survivable;
    }

    /** Longest standstill under it when nothing else is wrong; 0: no bound of its own. */
    long standstillMillisMax() {
        return HALF_DEAD.contains(this) ? HALF_DEAD_STANDSTILL_MILLIS : 0;
    }

    public String line() {
        return line;
    }

    /** As users write it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}

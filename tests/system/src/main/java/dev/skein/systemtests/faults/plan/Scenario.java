package dev.skein.systemtests.faults.plan;

import static dev.skein.systemtests.faults.plan.FaultKind.ACK_LOSS;
import static dev.skein.systemtests.faults.plan.FaultKind.AMNESIA;
import static dev.skein.systemtests.faults.plan.FaultKind.BIT_ROT;
import static dev.skein.systemtests.faults.plan.FaultKind.BRIDGE;
import static dev.skein.systemtests.faults.plan.FaultKind.BROKEN_CONNECTIONS;
import static dev.skein.systemtests.faults.plan.FaultKind.CUT_ALL_REGIONS;
import static dev.skein.systemtests.faults.plan.FaultKind.CUT_LOG;
import static dev.skein.systemtests.faults.plan.FaultKind.CUT_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.CUT_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.DEAF_LEADER;
import static dev.skein.systemtests.faults.plan.FaultKind.DEAF_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.DISK_FULL;
import static dev.skein.systemtests.faults.plan.FaultKind.DISK_STALL;
import static dev.skein.systemtests.faults.plan.FaultKind.DRAIN_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.FLAPPING_LINK;
import static dev.skein.systemtests.faults.plan.FaultKind.FLIP_LOG;
import static dev.skein.systemtests.faults.plan.FaultKind.FLIP_SNAPSHOT;
import static dev.skein.systemtests.faults.plan.FaultKind.FLIP_STORE;
import static dev.skein.systemtests.faults.plan.FaultKind.FLIP_VOTE;
import static dev.skein.systemtests.faults.plan.FaultKind.IO_ERROR;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_ALL;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_LEADER;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.KILL_TWO_NODES;
import static dev.skein.systemtests.faults.plan.FaultKind.LOSSY_LINK;
import static dev.skein.systemtests.faults.plan.FaultKind.MAJORITY_RING;
import static dev.skein.systemtests.faults.plan.FaultKind.MISSING_IDENTITY;
import static dev.skein.systemtests.faults.plan.FaultKind.MISSING_LOG;
import static dev.skein.systemtests.faults.plan.FaultKind.MISSING_VOTE;
import static dev.skein.systemtests.faults.plan.FaultKind.MOVE_HOME;
import static dev.skein.systemtests.faults.plan.FaultKind.MUTE_LEADER;
import static dev.skein.systemtests.faults.plan.FaultKind.MUTE_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.NARROW_LINK;
import static dev.skein.systemtests.faults.plan.FaultKind.NO_SPACE;
import static dev.skein.systemtests.faults.plan.FaultKind.PARTIAL_CUT;
import static dev.skein.systemtests.faults.plan.FaultKind.PAUSE_ALL;
import static dev.skein.systemtests.faults.plan.FaultKind.PAUSE_LEADER;
import static dev.skein.systemtests.faults.plan.FaultKind.PAUSE_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.PAUSE_REGION;
import static dev.skein.systemtests.faults.plan.FaultKind.RECONNECT_STORM;
import static dev.skein.systemtests.faults.plan.FaultKind.RESTART_NODE;
import static dev.skein.systemtests.faults.plan.FaultKind.ROLLED_BACK;
import static dev.skein.systemtests.faults.plan.FaultKind.ROLLING_RESTART;
import static dev.skein.systemtests.faults.plan.FaultKind.ROT_EVERYWHERE;
import static dev.skein.systemtests.faults.plan.FaultKind.SLOW_CONSUMERS;
import static dev.skein.systemtests.faults.plan.FaultKind.SLOW_LINK;
import static dev.skein.systemtests.faults.plan.FaultKind.SNAPSHOTS;
import static dev.skein.systemtests.faults.plan.FaultKind.STUTTERING_LEADER;
import static dev.skein.systemtests.faults.plan.FaultKind.SWAPPED;
import static dev.skein.systemtests.faults.plan.FaultKind.SWIZZLE;
import static dev.skein.systemtests.faults.plan.FaultKind.TORN_LOG;
import static dev.skein.systemtests.faults.plan.FaultKind.TRANSFER_STORM;
import static dev.skein.systemtests.faults.plan.FaultKind.WIPED;
import static dev.skein.systemtests.faults.plan.FaultKind.ZOMBIE_PRODUCERS;

import dev.skein.core.Checks;
import dev.skein.systemtests.rig.Need;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Faults that belong together.
 *
 * @param name as users write it
 * @param line what it is, in one line
 * @param kinds faults that begin its rounds, one after the other
 * @param company faults that may join them
 * @param together every round has all kinds: the first lasts while the others come one after the other
 * @param needs of the machine
 */
public record Scenario(
        String name, String line, List<FaultKind> kinds, List<FaultKind> company, boolean together, Set<Need> needs) {

    static final List<FaultKind> LIGHT = List.of(
            TRANSFER_STORM, RECONNECT_STORM, ACK_LOSS, ZOMBIE_PRODUCERS, SNAPSHOTS, PARTIAL_CUT, SLOW_LINK, LOSSY_LINK);

    /** Adds deletions to the whole run, also to the rounds of other scenarios. */
    static final Scenario DELETION = scenario(
            "deletion",
            "messages are deleted and erased under kills, cuts, corruption and lost disks",
            KILL_LEADER,
            CUT_REGION,
            WIPED,
            KILL_ALL,
            BIT_ROT,
            KILL_REGION,
            ACK_LOSS,
            SNAPSHOTS);

    /** Adds consumers to the whole run, also to the rounds of other scenarios. */
    static final Scenario CONSUME = scenario(
            "consume",
            "five workers, a pattern subscription and a webhook read chat while workers and the home region are killed",
            FaultKind.KILL_HOME_REGION,
            KILL_LEADER,
            TRANSFER_STORM);

    /** Its company leaves every quorum intact, so all of its rounds require progress. It also runs in one region. */
    static final Scenario LONG_BAD_LINKS = new Scenario(
            "long-bad-links",
            "a minute of bad links of nodes or clients, or of a slow disk, with incompressible bulk traffic",
            List.of(
                    FaultKind.LONG_NARROW_LINK,
                    FaultKind.LONG_SLOW_CLIENTS,
                    FaultKind.LONG_FLAPPING_LINK,
                    FaultKind.LONG_SLOW_SYNC,
                    FaultKind.LONG_NARROW_CLIENTS,
                    FaultKind.LONG_SLOW_LINK,
                    FaultKind.LONG_FLAPPING_CLIENTS,
                    FaultKind.LONG_LOSSY_LINK,
                    FaultKind.LONG_LOSSY_CLIENTS),
            List.of(SNAPSHOTS, RECONNECT_STORM),
            false,
            Set.of());

    private static final List<Scenario> ALL = List.of(
            scenario("kill-node", "kill -9 of one node, a leader or any", KILL_LEADER, KILL_NODE),
            scenario("kill-region", "kill -9 of a region", KILL_REGION),
            scenario("kill-all", "kill -9 of everything at once", KILL_ALL),
            scenario("home-last", "kill -9 of everything; the home region starts last", FaultKind.KILL_ALL_HOME_LAST),
            scenario("restart", "graceful restarts, of one node and of all in turn", RESTART_NODE, ROLLING_RESTART),
            scenario(
                    "pause",
                    "SIGSTOP of a leader, a node, a region or everything",
                    PAUSE_LEADER,
                    PAUSE_REGION,
                    PAUSE_NODE,
                    PAUSE_ALL),
            scenario("stutter", "a leader that pauses briefly and repeatedly", STUTTERING_LEADER),
            scenario(
                    "partition",
                    "symmetric partitions of a node, a region, all regions",
                    CUT_REGION,
                    CUT_NODE,
                    CUT_ALL_REGIONS),
            scenario(
                    "one-way",
                    "a region or a leader that cannot receive, or cannot send",
                    DEAF_LEADER,
                    MUTE_LEADER,
                    DEAF_REGION,
                    MUTE_REGION),
            scenario(
                    "partial",
                    "partial partitions: two nodes, a bridge, a majority ring",
                    PARTIAL_CUT,
                    BRIDGE,
                    MAJORITY_RING),
            scenario("swizzle", "nodes cut off one by one and healed in another order", SWIZZLE),
            scenario(
                    "bad-links",
                    "slow, lossy, narrow and flapping links, connections that break",
                    SLOW_LINK,
                    BROKEN_CONNECTIONS,
                    LOSSY_LINK,
                    FLAPPING_LINK,
                    NARROW_LINK),
            scenario("transfers", "a storm of leadership transfers, and draining", TRANSFER_STORM, DRAIN_NODE),
            new Scenario(
                    "membership",
                    "voters move to another region and back under load, beside kills and cuts",
                    List.of(MOVE_HOME),
                    Stream.concat(LIGHT.stream(), Stream.of(KILL_NODE, CUT_NODE, PAUSE_NODE))
                            .toList(),
                    false,
                    Set.of()),
            scenario("two-nodes", "kill -9 of two nodes of different regions", KILL_TWO_NODES),
            scenario("snapshots", "snapshots all the time", SNAPSHOTS),
            new Scenario(
                    "left-behind",
                    "a node that was cut off while the others took snapshots",
                    List.of(CUT_NODE, SNAPSHOTS),
                    LIGHT,
                    true,
                    Set.of()),
            scenario("ack-loss", "lost responses, retried in another region", ACK_LOSS),
            new Scenario(
                    "late-retries",
                    "lost responses, retried after snapshots and a kill -9 of everything",
                    List.of(ACK_LOSS, SNAPSHOTS, KILL_ALL),
                    LIGHT,
                    true,
                    Set.of()),
            scenario("zombies", "two clients with one producer's identity", ZOMBIE_PRODUCERS),
            scenario("reconnects", "clients that reconnect all at once", RECONNECT_STORM),
            scenario("slow-consumers", "subscribers that stop reading", SLOW_CONSUMERS),
            scenario("bit-rot", "bits flip in the log of a node that runs, or of all", BIT_ROT, ROT_EVERYWHERE),
            scenario(
                    "damaged-log",
                    "a node's log truncated, torn, bit-flipped, missing",
                    CUT_LOG,
                    FLIP_LOG,
                    TORN_LOG,
                    MISSING_LOG),
            scenario("damaged-vote", "a node's term and vote bit-flipped, missing", FLIP_VOTE, MISSING_VOTE),
            scenario("damaged-store", "a node's message index or snapshot bit-flipped", FLIP_STORE, FLIP_SNAPSHOT),
            scenario(
                    "damaged-index",
                    "a file of the log index or of a shard's message index bit-flipped, truncated, missing",
                    FaultKind.FLIP_LOG_INDEX,
                    FaultKind.FLIP_MESSAGE_INDEX,
                    FaultKind.CUT_LOG_INDEX,
                    FaultKind.CUT_MESSAGE_INDEX,
                    FaultKind.MISSING_LOG_INDEX,
                    FaultKind.MISSING_MESSAGE_INDEX),
            scenario(
                    "wrong-disk",
                    "a node's directory rolled back, swapped, without identity, wiped",
                    ROLLED_BACK,
                    SWAPPED,
                    MISSING_IDENTITY,
                    WIPED),
            scenario(
                    "amnesia", "an emptied disk where one region is behind and the only complete one is down", AMNESIA),
            scenario("disk-stall", "a leader's disk stalls; publishing resumes within 3 s", DISK_STALL),
            scenario("disk-full", "a leader's disk is nearly full, or full all of a sudden", DISK_FULL, NO_SPACE),
            scenario("io-error", "syncs of a leader's disk fail", IO_ERROR),
            scenario("quiet", "nobody publishes for over a minute, then a leader restarts", FaultKind.QUIET_SPELL),
            scenario(
                    "long-outage",
                    "a region is down or cut off for two to three minutes",
                    FaultKind.LONG_KILL,
                    FaultKind.LONG_CUT),
            LONG_BAD_LINKS,
            DELETION,
            CONSUME,
            random());

    /** Runs alone, in the order of {@link UpgradeSchedule}. */
    public static final Scenario UPGRADE = new Scenario(
            "upgrade",
            "a rolling upgrade from the released build, with a rollback and a released client; runs alone",
            Arrays.stream(FaultKind.values())
                    .filter(kind -> kind.family() == FaultKind.Family.UPGRADE)
                    .toList(),
            List.of(),
            false,
            Set.of());

    /** Runs alone, and has steps of its own instead of rounds. */
    public static final Scenario RECOVERY = scenario(
            "recovery",
            "a majority is lost for good, the rest recovered by force, and the old voters return; runs alone",
            CUT_REGION,
            KILL_REGION);

    /** It has a run of its own, with access control. */
    public static final Scenario PARTICIPANTS = scenario(
            "participants",
            "users are removed from rooms while nodes are cut off and leaders change; runs alone",
            CUT_NODE,
            KILL_LEADER);

    /** It has a run of its own, and needs Node.js and npm. */
    public static final Scenario BROWSERS = scenario(
            "browsers",
            "chat through client-js while regions are killed and cut off; runs alone, needs Node.js",
            KILL_REGION,
            CUT_REGION);

    /** It has a run of its own, and needs Linux, a JDK, Node.js and npm. */
    public static final Scenario SOAK = scenario(
            "soak",
            "every feature with TLS, an outage every ten minutes, and plots of resource use; runs alone",
            KILL_REGION,
            CUT_REGION);

    private static Scenario scenario(String name, String line, FaultKind... kinds) {
        return new Scenario(name, line, List.of(kinds), LIGHT, false, Set.of());
    }

    /** Everything with everything, apart from what takes long by itself. */
    private static Scenario random() {
        List<FaultKind> all = Arrays.stream(FaultKind.values())
                .filter(kind -> kind.family() != FaultKind.Family.STORAGE
                        && kind.family() != FaultKind.Family.MACHINE
                        && kind.family() != FaultKind.Family.LONG
                        && kind.family() != FaultKind.Family.UPGRADE
                        && kind.family() != FaultKind.Family.CHANGE
                        && kind != ROLLING_RESTART
                        && kind != KILL_TWO_NODES
                        && kind != FaultKind.KILL_HOME_REGION
                        && kind != FaultKind.KILL_ALL_HOME_LAST
                        && kind != SLOW_CONSUMERS)
                .toList();
        return new Scenario(
                "random",
                "any of the process, network, control and client faults, with any other; some long rounds",
                all,
                all,
                false,
                Set.of());
    }

    /** Those that anybody can run. */
    public static List<Scenario> all() {
        return ALL;
    }

    /** Those that need root, and more. */
    public static List<Scenario> ofTheMachine() {
        return MachineScenarios.ALL;
    }

    private static Stream<Scenario> known() {
        return Stream.of(
                        ALL,
                        List.of(UPGRADE, RECOVERY, PARTICIPANTS, BROWSERS, SOAK),
                        ChangeScenarios.all(),
                        MachineScenarios.ALL)
                .flatMap(List::stream);
    }

    /** Whether each of its rounds takes minutes. */
    public boolean isLong() {
        return kinds.stream().allMatch(kind -> kind.family() == FaultKind.Family.LONG);
    }

    /** Whether it is one of the {@link ChangeScenarios}. */
    public boolean isChange() {
        return kinds.stream().anyMatch(kind -> kind.family() == FaultKind.Family.CHANGE);
    }

    /** Whether its cluster starts on the released build. */
    public boolean startsReleased() {
        return kinds.contains(FaultKind.UPGRADE_NODE);
    }

    /** Whether it needs namespaces with an automatic home, and distances that make moving them worthwhile. */
    public boolean movesPublishers() {
        return kinds.contains(FaultKind.MOVE_PUBLISHERS);
    }

    boolean isRandom() {
        return name.equals("random");
    }

    /** Zones a region with which some of it can be done. */
    public int zones() {
        return kinds.stream().mapToInt(FaultKind::zones).min().orElse(1);
    }

    /** What is missing here for it, in a few words. */
    public Optional<String> missing() {
        return needs.stream().flatMap(need -> need.missing().stream()).findFirst();
    }

    /** One kind of fault that needs nothing of the machine. */
    private static Scenario of(FaultKind kind) {
        return scenario(kind.word(), kind.line(), kind);
    }

    private static Stream<Scenario> single() {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> kind.family() != FaultKind.Family.MACHINE
                        && kind.family() != FaultKind.Family.UPGRADE
                        && kind.family() != FaultKind.Family.CHANGE)
                .map(Scenario::of);
    }

    /** Of this name, or of nothing but the fault of this name. */
    public static Scenario named(String name) {
        return Stream.concat(known(), single())
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(Checks.text(
                        "scenario",
                        name,
                        "one of " + known().map(Scenario::name).collect(Collectors.joining(", ")) + ", or a fault")));
    }
}

package dev.skein.systemtests.faults;

import dev.skein.client.SkeinClient;
import dev.skein.local.check.MembersKnown;
import dev.skein.local.check.Quiet;
import dev.skein.local.check.Quiet.NodeInTheEnd;
import dev.skein.local.check.Target;
import dev.skein.local.check.Trouble;
import dev.skein.local.check.Verdict;
import dev.skein.local.history.History;
import dev.skein.local.history.Outcome;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.process.ClusterException;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ClusterStartException;
import dev.skein.local.traffic.Arrivals;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatPacer;
import dev.skein.local.traffic.ExpiringMessages;
import dev.skein.local.traffic.Fleet;
import dev.skein.local.traffic.ForcedRetries;
import dev.skein.local.traffic.FullSubscriber;
import dev.skein.local.traffic.Harvest;
import dev.skein.local.traffic.Homes;
import dev.skein.local.traffic.LiveLine;
import dev.skein.local.traffic.Members;
import dev.skein.local.traffic.Probes;
import dev.skein.local.traffic.Settling;
import dev.skein.local.traffic.Tally;
import dev.skein.proto.admin.v1.NodeStatus;
import dev.skein.proto.admin.v1.StatusResponse;
import dev.skein.systemtests.faults.change.Changes;
import dev.skein.systemtests.faults.change.PublisherChanges;
import dev.skein.systemtests.faults.consume.Consuming;
import dev.skein.systemtests.faults.deletion.Deleting;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.environment.IsolationRecord;
import dev.skein.systemtests.faults.environment.MachineGround;
import dev.skein.systemtests.faults.environment.NodeQuestions;
import dev.skein.systemtests.faults.environment.NodeWatch;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.environment.PowerBack;
import dev.skein.systemtests.faults.environment.PowerOns;
import dev.skein.systemtests.faults.environment.Processes;
import dev.skein.systemtests.faults.environment.StorageVerdicts;
import dev.skein.systemtests.faults.environment.UpgradeClients;
import dev.skein.systemtests.faults.environment.Workload;
import dev.skein.systemtests.faults.plan.ChangeScenarios;
import dev.skein.systemtests.faults.plan.FaultKind;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.plan.Mutant;
import dev.skein.systemtests.faults.plan.PlannedFault;
import dev.skein.systemtests.faults.plan.PlannedRound;
import dev.skein.systemtests.faults.plan.Scenario;
import dev.skein.systemtests.faults.plan.Schedule;
import dev.skein.systemtests.faults.plan.UpgradeSchedule;
import dev.skein.systemtests.faults.result.Episode;
import dev.skein.systemtests.faults.result.FaultRun;
import dev.skein.systemtests.faults.storage.Blackout;
import dev.skein.systemtests.faults.storage.SickDisk;
import dev.skein.systemtests.rig.Rig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One run, from starting the cluster to having read everything back: traffic of every kind starts, rounds of faults follow one another until
 * the time is over, everything is healed, and when nothing moves any more the histories are read from every region and the replicas from every
 * node. Judging is left to the checkers. The cluster ends with the run.
 */
final class Conductor {

    private static final Duration LED_TIMEOUT = Duration.ofSeconds(120);

    /** Often enough that a round's rot is found in the round, and that shards take snapshots by themselves every minute or so. */
    private static final Map<String, Object> BUSY =
            Map.of("scrubPause", "2s", "scrubBytesPerSecond", "32MiB", "snapshotEntries", 1_000);

    private static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(60);

    /** Traffic without faults, before, between and after the rounds: a pace, nothing is waited for. */
    private static final int CALM_MILLIS = 2_500;

    /** A change starts further processes. With the full traffic, two cores would cause the pauses that it measures. */
    private static final int CHANGE_THINNING = 5;

    /** A probe every 200 ms still resolves a pause of one second. */
    private static final int PROBE_THINNING_MAX = 2;

    private static final int STATUS_ATTEMPTS = 4;
    private static final int LOOKS_IN_THE_END = 3;
    private static final int LEFT_SESSIONS = 20;
    private static final int LEFT_THREADS = 60;
    private static final int LEFT_FILES = 150;

    /** Of a node: 160 of heap, 64 of buffers, 144 of code and classes, threads, and what RocksDB takes. */
    private static final int LEFT_MEBIBYTES = 512;

    private final FaultPlan plan;
    private final Progress progress;
    private final Homes homes;
    private final History history = new History();
    private final Tally tally = new Tally();
    private final Arrivals arrivals = new Arrivals();
    private final StorageVerdicts storage = new StorageVerdicts();
    private final PowerOns powerOns = new PowerOns();
    private final IsolationRecord isolation = new IsolationRecord();
    private final List<PlannedRound> rounds = new ArrayList<>();
    private final List<Episode> episodes = new ArrayList<>();
    private final List<Trouble> troubles = new ArrayList<>();
    private final List<Trouble> changes = new ArrayList<>();
    private final List<Target> targets = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    Conductor(FaultPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.homes = new Homes(
                plan.regions(),
                plan.shards(),
                plan.scenarios().stream().anyMatch(Scenario::movesPublishers)
                        ? PublisherChanges.namespaces(plan.regions(), plan.zones())
                        : List.of());
    }

    FaultRun run() throws IOException, InterruptedException {
        Chat chat = Chat.generate(plan.seed());
        // The rig outlives the cluster that stands on it.
        try (Rig rig = rig();
                LocalCluster cluster = startCluster(rig);
                Fleet fleet = Fleet.open(cluster, plan.regions(), homes, history, tally, arrivals::seen);
                SkeinClient operator = fleet.operator()) {
            return run(rig, cluster, fleet, operator, chat);
        }
    }

    private Rig rig() throws ClusterStartException {
        try {
            return Rig.of(plan.needs(), plan.data(), wanted().nodes());
        } catch (IOException e) {
            throw new ClusterStartException(e);
        }
    }

    private ClusterPlan wanted() {
        List<NamespacePlan> namespaces = new ArrayList<>(homes.namespaces());
        if (plan.hasDeletions()) {
            namespaces.add(Deleting.namespace(plan.regions().get(0)));
        }
        if (plan.hasConsumers()) {
            namespaces.add(Consuming.namespace(plan.regions().get(0)));
        }
        return ClusterPlan.of(plan.regions(), plan.zones(), plan.wan(), plan.shards())
                .withName("faults")
                .withMeasuredTiming(plan.isChange() && plan.released().isEmpty())
                .withNamespaces(namespaces);
    }

    private LocalCluster startCluster(Rig rig) throws ClusterStartException {
        Map<String, Object> settings = new HashMap<>(plan.isChange() ? Map.of() : BUSY);
        settings.putAll(plan.hasConsumers() ? Consuming.NODE_SETTINGS : Map.of());
        NodeLaunch launch = NodeLaunch.small().withNodeSettings(settings).withMoreJvmFlags(flags());
        try {
            ClusterPlan lodged = rig.applied(wanted().withLaunch(launch.withClassPaths(classPaths())));
            LocalCluster running = LocalCluster.start(lodged, plan.data(), progress);
            try {
                running.waitUntilAllLed(LED_TIMEOUT);
                return running;
            } catch (IOException e) {
                running.close();
                throw e;
            }
        } catch (IOException e) {
            throw new ClusterStartException(e);
        }
    }

    private Map<String, String> classPaths() throws IOException {
        if (plan.released().isEmpty()) {
            return Map.of();
        }
        String classPath = plan.released().get().classPath();
        return wanted().nodes().stream().collect(Collectors.toMap(node -> node, node -> classPath));
    }

    private List<String> flags() throws ClusterStartException {
        return Stream.concat(Stream.of(SickDisk.JVM_FLAG), mutation().stream()).toList();
    }

    private List<String> mutation() throws ClusterStartException {
        if (plan.mutant().isEmpty()) {
            return List.of();
        }
        progress.say("with the deliberate defect " + plan.mutation());
        try {
            return plan.mutant().get().serverFlags(plan.data());
        } catch (IOException e) {
            throw new ClusterStartException(e);
        }
    }

    private FaultRun run(Rig rig, LocalCluster cluster, Fleet fleet, SkeinClient operator, Chat chat)
            throws IOException, InterruptedException {
        List<String> channels = channels(chat);
        follow(fleet, channels);
        try (ChatPacer pacer = new ChatPacer(chat, homes, fleet, plan.regions(), plan.rate());
                Probes probes = new Probes(fleet, plan.regions(), homes.probeChannels());
                Workload workload =
                        new Workload(fleet, plan.regions(), homes, history, tally, plan.seed(), openMeans());
                ExpiringMessages expiring =
                        new ExpiringMessages(fleet, plan.regions(), homes, history, tally, plan.seed());
                UpgradeClients released = new UpgradeClients(plan, cluster, history, tally, progress);
                Deleting deleting = new Deleting(
                        cluster, fleet, operator, plan.hasDeletions() ? plan.regions() : List.of(), plan.seed());
                Consuming consuming =
                        plan.hasConsumers() ? new Consuming(plan, cluster, fleet, operator, progress) : null;
                Members members = new Members(fleet, plan.regions(), plan.seed());
                NodeQuestions questions = new NodeQuestions(cluster, history, askedAbout(), new Random(plan.seed()));
                NodeWatch watch = new NodeWatch(cluster, history);
                ForcedRetries retries = new ForcedRetries(cluster, history, arrivals, new Random(plan.seed()));
                LiveLine live = new LiveLine(tally, progress)) {
            Ground ground = new Ground(
                    cluster,
                    plan.regions(),
                    homes,
                    fleet,
                    operator,
                    history,
                    retries,
                    new Processes(cluster),
                    storage,
                    isolation,
                    new MachineGround(rig, powerOns, plan.messages()),
                    plan.released(),
                    progress);
            if (consuming != null) {
                consuming.start();
            }
            int thinning = plan.isChange() ? CHANGE_THINNING : 1;
            long start = System.nanoTime();
            pacer.start();
            probes.start(Math.min(thinning, PROBE_THINNING_MAX));
            workload.start(thinning);
            expiring.start();
            released.start(channels);
            deleting.start();
            members.start();
            questions.start(thinning);
            watch.start(thinning);
            Thread.sleep(CALM_MILLIS);
            // The first traffic can stall cold nodes on a busy machine for longer than one status request waits.
            cluster.waitUntilAllLed(LED_TIMEOUT);
            Quiet.Bounds left = left(cluster, fleet);
            rounds(ground, deleting, start + plan.duration().toNanos());
            // Probes go on for a while, so that the last round's recovery can be seen.
            Thread.sleep(Math.min(plan.bounds().recovery(), CALM_MILLIS * 2));
            List<Verdict> extraVerdicts = new ArrayList<>(deleting.finish(plan.patience(), progress));
            if (consuming != null) {
                extraVerdicts.addAll(consuming.finish());
                problems.addAll(consuming.problems());
            }
            problems.addAll(deleting.problems());
            workload.close();
            expiring.close();
            released.stopPublishing();
            problems.addAll(workload.problems());
            questions.close();
            pacer.finishAfter(pacer.said());
            if (!pacer.awaitEnd(plan.patience())) {
                problems.add("the chat made no progress for " + plan.patience().toSeconds() + " s");
            }
            probes.close();
            live.close();
            long end = System.nanoTime();
            progress.say("traffic ended: " + tally);
            MembersKnown.Roll roll = members.settle(plan.regions(), plan.patience());
            Optional<String> behind =
                    new Settling(cluster, fleet, operator, plan.patience(), progress).settle(tally, channels);
            released.catchUpWith(fleet.subscribers().iterator().next(), channels, plan.patience());
            for (int i = 0; i < LOOKS_IN_THE_END; i++) {
                watch.look();
            }
            List<String> disquiet = disquiet(cluster);
            behind.ifPresent(disquiet::add);
            List<NodeInTheEnd> nodes = nodes(cluster);
            progress.say("reading histories and replicas");
            problems.addAll(new Harvest(cluster, fleet, operator, history, homes, progress)
                    .gather(plan.regions(), harvested(channels)));
            List<PowerBack> powerBacks = powerBacks();
            return new FaultRun(
                    plan,
                    history,
                    rounds,
                    episodes,
                    troubles,
                    storage.all(),
                    powerBacks,
                    isolation.reasons(),
                    homes.shards(),
                    disquiet,
                    roll,
                    extraVerdicts,
                    changes,
                    targets,
                    nodes,
                    left,
                    problems,
                    tally.reasons(),
                    start,
                    end);
        }
    }

    private void rounds(Ground ground, Deleting deleting, long deadline) throws InterruptedException {
        if (plan.isChange()) {
            inOrder(
                    ground,
                    ChangeScenarios.rounds(plan.scenarios(), wanted().nodes().size(), plan.seed()));
            return;
        }
        if (plan.released().isPresent()) {
            inOrder(ground, UpgradeSchedule.rounds(wanted().nodes().size(), plan.seed()));
            return;
        }
        Schedule schedule = new Schedule(plan.scenarios(), plan.seed());
        for (int number = 1; plan.rounds() == 0 || number <= plan.rounds(); number++) {
            PlannedRound planned = schedule.round(number);
            if (number == 1 || System.nanoTime() + planned.endMillis() * 1_000_000L <= deadline) {
                round(ground, planned);
                deleting.eraseAndSearch(progress);
            } else if (!planned.isLong() || plan.scenarios().stream().allMatch(Scenario::isLong)) {
                break;
            }
        }
    }

    /** Runs every step, however long that takes. A step builds on those before it, so a problem ends the run. */
    private void inOrder(Ground ground, List<PlannedRound> steps) throws InterruptedException {
        for (PlannedRound planned : steps) {
            if (problems.isEmpty() && (plan.rounds() == 0 || planned.number() <= plan.rounds())) {
                if (planned.faults().get(0).kind().family() == FaultKind.Family.CHANGE) {
                    change(ground, planned);
                } else {
                    round(ground, planned);
                }
            }
        }
    }

    private void change(Ground ground, PlannedRound planned) throws InterruptedException {
        progress.say("round " + planned.number() + ", " + planned.scenario() + ": "
                + planned.faults().get(0).kind().line());
        rounds.add(planned);
        try {
            Changes.Outcome outcome = new Changes(ground, tally, plan.slack()).run(planned);
            troubles.add(outcome.trouble());
            changes.add(outcome.trouble());
            episodes.addAll(outcome.episodes());
            targets.addAll(outcome.targets());
            problems.addAll(outcome.problems());
            outcome.problems().forEach(problem -> progress.say("  PROBLEM: " + problem));
        } catch (IOException e) {
            problems.add("round " + planned.number() + " was aborted: " + e.getMessage());
        }
        // Otherwise a pause that the next round causes would begin within this one.
        Thread.sleep(CALM_MILLIS);
    }

    private void round(Ground ground, PlannedRound planned) throws InterruptedException {
        int number = planned.number();
        progress.say("round " + number + ", " + planned.scenario() + ": "
                + String.join(
                        "; ",
                        planned.faults().stream().map(PlannedFault::toString).toList()));
        RoundOfFaults round = new RoundOfFaults(ground, planned, ledTimeout());
        try {
            troubles.add(round.run());
        } catch (IOException e) {
            problems.add("round " + number + " was aborted: " + e.getMessage());
        }
        rounds.add(planned);
        episodes.addAll(round.episodes());
        problems.addAll(round.problems());
        round.problems().forEach(problem -> progress.say("  PROBLEM: " + problem));
        long calmUntil = System.nanoTime() + CALM_MILLIS * 1_000_000L;
        if (round.problems().isEmpty() && plan.mutant().isEmpty()) {
            drainBacklog(ground, number);
        }
        Pause.until(calmUntil);
        if (round.problems().isEmpty()) {
            awaitWholeAgain(ground, number);
        }
    }

    /** Otherwise the next round's faults would count towards this round's recovery time, and its backlog as a pause. */
    private void drainBacklog(Ground ground, int round) throws InterruptedException {
        Duration patience = Duration.ofMillis(plan.bounds().recovery());
        try {
            new Settling(ground.cluster(), ground.fleet(), ground.operator(), patience, progress)
                    .drainBacklog(tally, homes.probeChannels());
        } catch (IOException e) {
            problems.add("after round " + round + ": " + e.getMessage());
        }
    }

    /** What nodes know of each other is a moment old: a replica may have lacked all the while what its leader had just let go. */
    private void awaitWholeAgain(Ground ground, int round) {
        try {
            ground.cluster().waitUntilWhole(ledTimeout());
        } catch (IOException notWhole) {
            String problem = "some time after round " + round + ": " + notWhole.getMessage();
            problems.add(problem);
            progress.say("  PROBLEM: " + problem);
        }
    }

    /** A shard that a defect keeps without a leader isn't waited for long. */
    private Duration ledTimeout() {
        return plan.mutant().isEmpty() ? LED_TIMEOUT : plan.patience().multipliedBy(2);
    }

    private Outcome openMeans() {
        return plan.mutant().filter(Mutant::isOfClients).isPresent() ? Outcome.FAILED : Outcome.UNKNOWN;
    }

    private List<String> channels(Chat chat) {
        Set<String> channels = new LinkedHashSet<>();
        chat.rooms().forEach(room -> channels.add(homes.channelOf(room)));
        channels.addAll(homes.probeChannels());
        channels.addAll(homes.retryChannels());
        channels.addAll(Workload.channels());
        channels.addAll(PublisherChanges.channels(homes));
        channels.addAll(ExpiringMessages.channels(homes));
        return List.copyOf(channels);
    }

    private List<String> askedAbout() {
        List<String> channels = new ArrayList<>(homes.probeChannels());
        channels.add(Workload.RACE_CHANNEL);
        return channels;
    }

    private List<String> harvested(List<String> channels) {
        List<String> all = new ArrayList<>(channels);
        if (plan.hasBlackouts()) {
            all.addAll(Blackout.channels(homes));
        }
        return all;
    }

    /** A blackout whose first receipt comes too late is a problem; how long other cuts last is for the checker of troubles. */
    private List<PowerBack> powerBacks() {
        List<PowerBack> backs =
                powerOns.all().stream().map(on -> PowerBack.of(on, history)).toList();
        backs.stream()
                .filter(back -> back.on().fault() == FaultKind.BLACKOUT
                        && !back.isWithin(plan.bounds().recovery()))
                .forEach(back -> problems.add("the first receipt after a blackout came after " + back.firstReceipt()
                        + " ms (expected: at most " + plan.bounds().recovery() + ")"));
        return backs;
    }

    private void follow(Fleet fleet, List<String> channels) throws IOException, InterruptedException {
        fleet.follow(channels);
        long deadline = System.nanoTime() + FOLLOW_TIMEOUT.toNanos();
        for (FullSubscriber subscriber : fleet.subscribers()) {
            if (!subscriber.awaitStarted(deadline)) {
                throw new IOException("not every subscription in " + subscriber.region() + " started within "
                        + FOLLOW_TIMEOUT.toSeconds() + " s");
            }
        }
    }

    // ------------------------------------------------------------------ the end

    private List<String> disquiet(LocalCluster cluster) throws IOException {
        StatusResponse status = cluster.status(false);
        List<String> disquiet = new ArrayList<>();
        if (status.getControl().getLeader().isEmpty()) {
            disquiet.add("the control group has no leader");
        }
        Set<String> known = new HashSet<>();
        status.getNamespacesList().forEach(namespace -> known.add(namespace.getName()));
        homes.namespaces().stream()
                .filter(namespace -> !known.contains(namespace.name()))
                .forEach(namespace -> disquiet.add("no node knows " + namespace.name()));
        status.getNamespacesList().stream()
                .filter(namespace -> namespace.getShardsLed() < namespace.getShards())
                .forEach(namespace -> disquiet.add(namespace.getName() + " has " + namespace.getShardsLed() + " of "
                        + namespace.getShards() + " shards led"));
        return disquiet;
    }

    private Quiet.Bounds left(LocalCluster cluster, Fleet fleet) throws IOException {
        int threads = 0;
        int files = 0;
        for (NodeInTheEnd node : nodes(cluster)) {
            threads = Math.max(threads, node.threads());
            files = Math.max(files, node.files());
        }
        return new Quiet.Bounds(
                fleet.residents() + LEFT_SESSIONS, threads + LEFT_THREADS, files + LEFT_FILES, LEFT_MEBIBYTES);
    }

    /** Cold nodes on a busy machine can miss the deadline of a request, which says nothing about the guarantees. */
    private static StatusResponse status(LocalCluster cluster) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return cluster.status(false);
            } catch (ClusterException unanswered) {
                if (attempt == STATUS_ATTEMPTS) {
                    throw unanswered;
                }
            }
        }
    }

    private static List<NodeInTheEnd> nodes(LocalCluster cluster) throws IOException {
        StatusResponse status = status(cluster);
        List<NodeInTheEnd> nodes = new ArrayList<>();
        for (NodeRecord record : cluster.state().nodes()) {
            NodeStatus known = status.getNodesList().stream()
                    .filter(node -> node.getNode().equals(record.id()))
                    .findFirst()
                    .orElse(NodeStatus.getDefaultInstance());
            String refused = record.isServing() ? known.getQuarantined() : "its process is " + record.state();
            Path process = Path.of("/proc", Long.toString(record.process().pid()));
            nodes.add(new NodeInTheEnd(
                    record.id(),
                    known.getSessions(),
                    count(process.resolve("task")),
                    count(process.resolve("fd")),
                    (int) (record.process().residentBytes() >> 20),
                    refused));
        }
        return nodes;
    }

    /** 0 where the platform does not say. */
    private static int count(Path directory) {
        try (Stream<Path> entries = Files.list(directory)) {
            return (int) entries.count();
        } catch (IOException | RuntimeException unknown) {
            return 0;
        }
    }
}

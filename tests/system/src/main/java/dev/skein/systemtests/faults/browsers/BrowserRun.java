package dev.skein.systemtests.faults.browsers;

import dev.skein.client.SkeinClient;
import dev.skein.core.FileTree;
import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.PlaceName;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ClusterStartException;
import dev.skein.local.traffic.Chat;
import dev.skein.local.traffic.ChatLine;
import dev.skein.local.traffic.Fleet;
import dev.skein.local.traffic.Harvest;
import dev.skein.local.traffic.Homes;
import dev.skein.local.traffic.Leaders;
import dev.skein.local.traffic.Probes;
import dev.skein.local.traffic.Settling;
import dev.skein.local.traffic.Tally;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultPlan;
import dev.skein.systemtests.faults.result.RunReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Replays chat through client-js from every region, while one region after the other is killed or cut off. Java and
 * JavaScript clients send the same probes to a shard of each region, so that their pauses can be compared.
 */
public final class BrowserRun {

    private static final Duration SETTLING_MAX = Duration.ofMinutes(3);
    private static final long OUTAGE_MILLIS = 10_000;
    private static final long CALM_MILLIS = 6_000;
    private static final long TICK_MILLIS = 100;
    private static final long UNANSWERED_PROBES_MAX = 100;

    private final FaultPlan plan;
    private final Progress progress;
    private final Homes homes;
    private final History history = new History();
    private final Tally tally = new Tally();
    private final List<String> problems = new ArrayList<>();
    private final List<String> javaProbes;
    private final List<String> jsProbes;
    private final List<Integer> chatters = new ArrayList<>();
    private final List<Integer> probers = new ArrayList<>();

    // Owned by the pacing thread.

    private long ticks;
    private long said;

    private interface Condition {
        boolean holds() throws IOException;
    }

    public BrowserRun(FaultPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.homes = new Homes(plan.regions(), plan.shards());
        this.javaProbes = oneInEachHome("java.probe");
        this.jsProbes = oneInEachHome("js.probe");
    }

    private List<String> oneInEachHome(String name) {
        return homes.namespaces().stream()
                .map(namespace -> namespace.name() + ":" + name)
                .toList();
    }

    public RunReport run() throws IOException, InterruptedException {
        Chat chat = plan.input().isPresent() ? Chat.read(plan.input().get(), 0, progress) : Chat.generate(plan.seed());
        List<String> rooms = chat.rooms().stream().map(homes::channelOf).toList();
        progress.say("building client-js");
        Path built = ClientJs.build(plan.data().resolve("client-js"));
        try (LocalCluster cluster = start();
                Fleet fleet = Fleet.open(cluster, plan.regions(), homes, history, tally, id -> {});
                SkeinClient operator = fleet.operator();
                JsClients clients = new JsClients(built, history, tally)) {
            cluster.waitUntilAllLed(SETTLING_MAX);
            for (String region : plan.regions()) {
                chatters.add(clients.open(cluster, new Client("js chat", region), rooms));
                probers.add(clients.open(cluster, new Client(BrowserReport.JS_PROBE, region), jsProbes));
            }
            List<BrowserReport.Outage> outages = underTraffic(cluster, fleet, clients, chat);
            await("every message is delivered", () -> tally.unanswered() == 0 && clients.areCaughtUp());
            new Settling(cluster, fleet, operator, plan.patience(), progress).settle(tally, List.of());
            progress.say("reading histories and replicas: " + tally);
            List<String> channels =
                    Stream.of(rooms, javaProbes, jsProbes).flatMap(List::stream).toList();
            problems.addAll(
                    new Harvest(cluster, fleet, operator, history, homes, progress).gather(plan.regions(), channels));
            problems.addAll(clients.problems());
            return BrowserReport.of(plan, history, outages, problems);
        } finally {
            FileTree.delete(built);
        }
    }

    private LocalCluster start() throws ClusterStartException {
        ClusterPlan wanted = ClusterPlan.of(plan.regions(), plan.zones(), plan.wan(), plan.shards())
                .withName("faults")
                .withNamespaces(homes.namespaces())
                .withLaunch(NodeLaunch.small());
        try {
            return LocalCluster.start(wanted, plan.data(), progress);
        } catch (IOException failed) {
            throw new ClusterStartException(failed);
        }
    }

    private List<BrowserReport.Outage> underTraffic(LocalCluster cluster, Fleet fleet, JsClients clients, Chat chat)
            throws IOException, InterruptedException {
        List<BrowserReport.Outage> outages = new ArrayList<>();
        ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
        try (Probes probes = new Probes(fleet, plan.regions(), javaProbes)) {
            awaitHome(cluster, clients);
            probes.start();
            pacer.scheduleAtFixedRate(() -> tick(clients, chat), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
            // A cold cluster builds up a backlog. The first round can wait for its end only once it has begun.
            Thread.sleep(CALM_MILLIS);
            long end = System.nanoTime() + plan.duration().toNanos();
            do {
                outages.add(loseRegion(cluster, fleet, outages.size()));
                awaitHome(cluster, clients);
            } while (problems.isEmpty() && outages.size() != plan.rounds() && System.nanoTime() - end < 0);
        } finally {
            pacer.shutdownNow();
            pacer.awaitTermination(1, TimeUnit.MINUTES);
        }
        return outages;
    }

    private void tick(JsClients clients, Chat chat) {
        ticks++;
        probers.forEach(client -> jsProbes.forEach(channel -> clients.publish(client, channel, "probe", "")));
        for (; said < ticks * TICK_MILLIS * plan.rate() / 1_000; said++) {
            ChatLine line = chat.line(said);
            int client = chatters.get(Math.floorMod(line.sender().hashCode(), chatters.size()));
            clients.publish(client, homes.channelOf(line.room()), line.sender(), line.text());
        }
    }

    private BrowserReport.Outage loseRegion(LocalCluster cluster, Fleet fleet, int round)
            throws IOException, InterruptedException {
        String region = plan.regions()
                .get(Math.floorMod(plan.seed() + round, plan.regions().size()));
        boolean killed = round % 2 == 0;
        String what = region + (killed ? " killed" : " cut off");
        fleet.sendHome(region, plan.patience());
        await("no backlog is left", () -> tally.unanswered() < plan.rate() + UNANSWERED_PROBES_MAX);
        Thread.sleep(CALM_MILLIS);
        progress.say("round " + (round + 1) + ": " + what + "; " + tally);
        long start = System.nanoTime();
        if (killed) {
            cluster.kill(PlaceName.region(region));
        } else {
            cluster.partition(PlaceName.region(region));
        }
        Thread.sleep(OUTAGE_MILLIS);
        BrowserReport.Outage outage = new BrowserReport.Outage(what, start, System.nanoTime());
        cluster.restore(PlaceName.region(region));
        return outage;
    }

    /** A client has a reason to return only if the regions are far apart. */
    private void awaitHome(LocalCluster cluster, JsClients clients) throws IOException, InterruptedException {
        await("every leader is in its home region", () -> new Leaders(cluster.status(true)).allAtHome());
        if (plan.wan().equals("global")) {
            await("every JavaScript client is in its nearest region", clients::areAtHome);
        }
    }

    private void await(String what, Condition condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + SETTLING_MAX.toNanos();
        while (!condition.holds()) {
            if (!Pause.upTo(5 * TICK_MILLIS, deadline)) {
                problems.add("not within " + SETTLING_MAX.toSeconds() + " s: " + what);
                return;
            }
        }
        progress.say("  " + what);
    }
}

package dev.skein.systemtests.faults.recovery;

import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.SkeinException;
import dev.skein.local.check.RecoveryHolds.Evidence;
import dev.skein.local.check.RecoveryHolds.Followed;
import dev.skein.local.check.RecoveryHolds.Return;
import dev.skein.local.check.RecoveryHolds.Seen;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.launch.PlaceName;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ClusterStartException;
import dev.skein.local.traffic.Homes;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.plan.FaultPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One forced recovery under load. The last region is cut off, so that the others acknowledge messages that it lacks.
 * Then it is recovered alone. With an odd seed the others are dead by then, and restart later. With an even seed they
 * keep running behind the cut, as after an operator's mistake, until the cut heals. Last, they restart while the
 * survivors are down, and so must remember that they are fenced.
 */
public final class RecoveryRun {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int RECEIPTS_PER_STEP = 10;
    private static final long POLL_MILLIS = 250;
    private static final int ZONES_FOR_ZONE_GOAL = 3;

    private final FaultPlan plan;
    private final Progress progress;
    private final String survivor;
    private final List<String> lostRegions;
    private final List<NamespacePlan> namespaces;
    private final List<String> channels;
    private final List<Return> returns = new ArrayList<>();

    public RecoveryRun(FaultPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.survivor = plan.regions().get(plan.regions().size() - 1);
        this.lostRegions = plan.regions().subList(0, plan.regions().size() - 1);
        Homes homes = new Homes(plan.regions(), plan.shards());
        this.namespaces = new ArrayList<>(homes.namespaces());
        this.channels = new ArrayList<>(homes.everyShard("recovery"));
        if (plan.zones() >= ZONES_FOR_ZONE_GOAL) {
            namespaces.add(new NamespacePlan("zonal", 1, "ZONE", lostRegions.get(0), Map.of()));
            channels.add("zonal:recovery");
        }
    }

    /** @throws IOException if a step fails, so that there is nothing to judge */
    public RecoveryReport run() throws IOException, InterruptedException {
        try (LocalCluster cluster = start();
                Clients clients = new Clients(cluster, survivor, channels)) {
            clients.start(plan.rate());
            clients.awaitReceipts(RECEIPTS_PER_STEP, TIMEOUT);
            progress.say("cutting off " + survivor);
            cluster.partition(PlaceName.region(survivor));
            clients.awaitReceipts(RECEIPTS_PER_STEP, TIMEOUT);
            boolean killed = plan.seed() % 2 != 0;
            if (killed) {
                progress.say("killing " + lostRegions);
                cluster.killNodes(nodes(cluster, false));
                cluster.restore(PlaceName.region(survivor));
            }
            List<Seen> survived = clients.delivered();
            Duration recovery = recover(cluster);
            clients.awaitReceipts(RECEIPTS_PER_STEP, TIMEOUT);

            progress.say("the old voters return");
            // Running nodes cannot know of the recovery before they have reached a survivor.
            long fenced = System.nanoTime()
                    + (killed ? 0 : TimeUnit.MILLISECONDS.toNanos(plan.bounds().recovery()));
            cluster.restore(PlaceName.region(survivor));
            letReturn(cluster);
            clients.awaitReceipts(RECEIPTS_PER_STEP, TIMEOUT);
            fenced = Math.min(fenced, System.nanoTime());

            progress.say("the old voters restart while the survivors are down");
            cluster.killNodes(cluster.state().plan().nodes());
            letReturn(cluster);
            cluster.startDead(nodes(cluster, true));
            clients.awaitReceipts(RECEIPTS_PER_STEP, TIMEOUT);

            progress.say("reading histories and resuming subscriptions");
            Map<String, List<Seen>> histories = clients.finalHistories(TIMEOUT);
            List<Followed> subscriptions = clients.finalSubscriptions(histories, plan.patience());
            return RecoveryReport.of(
                    plan,
                    new Evidence(clients.receipts(), survived, subscriptions, returns, histories, fenced),
                    recovery);
        } catch (SkeinException failed) {
            throw new IOException("the recovered cluster does not serve: " + failed.getMessage(), failed);
        }
    }

    private LocalCluster start() throws ClusterStartException {
        try {
            List<String> flags =
                    plan.mutant().isEmpty() ? List.of() : plan.mutant().get().serverFlags(plan.data());
            ClusterPlan wanted = ClusterPlan.of(plan.regions(), plan.zones(), plan.wan(), plan.shards())
                    .withName("faults")
                    .withNamespaces(namespaces)
                    .withLaunch(NodeLaunch.small().withMoreJvmFlags(flags));
            return LocalCluster.start(wanted, plan.data(), progress);
        } catch (IOException failed) {
            throw new ClusterStartException(failed);
        }
    }

    /** Recovers past the WAN emulator, and repeats after a failure as an operator would. Returns how long it took. */
    private Duration recover(LocalCluster cluster) throws IOException, InterruptedException {
        long start = System.nanoTime();
        RecoverRequest request =
                RecoverRequest.newBuilder().addAllLostRegions(lostRegions).build();
        RecoverRequest preview = request.toBuilder().setDryRun(true).build();
        try (SkeinClient operator = SkeinClient.builder()
                .endpoints(cluster.endpoints(survivor))
                .followRoutes(false)
                .build()) {
            OperatorCalls calls = new OperatorCalls(operator);
            int shards = repeat(() -> calls.recover(preview), start).getShardsCount();
            progress.say("dry run: " + shards + " shards have lost their quorum");
            repeat(() -> calls.recover(request), start);
            progress.say("recovered");
            return Duration.ofNanos(System.nanoTime() - start);
        }
    }

    private <T> T repeat(Supplier<CompletableFuture<T>> call, long startNanos)
            throws IOException, InterruptedException {
        while (true) {
            try {
                return BlockingClient.await(call.get());
            } catch (SkeinException failed) {
                progress.say("  recover: " + failed.getMessage());
                if (!Pause.upTo(TimeUnit.SECONDS.toMillis(2), startNanos + TIMEOUT.toNanos())) {
                    throw new IOException("the recovery failed: " + failed.getMessage(), failed);
                }
            }
        }
    }

    /** Starts the lost nodes that are dead, and waits until each has stopped taking part. */
    private void letReturn(LocalCluster cluster) throws IOException, InterruptedException {
        List<String> lost = nodes(cluster, false);
        List<Thread> starts = lost.stream()
                .map(node -> new Thread(() -> startQuietly(cluster, node), "start-" + node))
                .toList();
        starts.forEach(Thread::start);
        for (Thread start : starts) {
            start.join();
        }
        long deadline = System.nanoTime() + plan.patience().toNanos();
        for (String node : lost) {
            boolean timeLeft = true;
            while (timeLeft && takesPart(cluster, node)) {
                timeLeft = Pause.upTo(POLL_MILLIS, deadline);
            }
            returns.add(new Return(node, !takesPart(cluster, node)));
        }
    }

    private void startQuietly(LocalCluster cluster, String node) {
        try {
            cluster.startDead(List.of(node));
        } catch (IOException refused) {
            progress.say("  "
                    + String.valueOf(refused.getMessage())
                            .lines()
                            .reduce((first, last) -> last)
                            .orElse("")
                            .strip());
        }
    }

    private static boolean takesPart(LocalCluster cluster, String node) throws IOException {
        boolean quarantined = cluster.statusOf(node, false).stream()
                .flatMap(status -> status.getNodesList().stream())
                .anyMatch(status -> status.getNode().equals(node)
                        && !status.getQuarantined().isEmpty());
        return !quarantined && PlaceName.node(node).in(cluster.state()).get(0).isAlive();
    }

    private List<String> nodes(LocalCluster cluster, boolean surviving) throws IOException {
        return cluster.state().nodes().stream()
                .filter(node -> node.region().equals(survivor) == surviving)
                .map(NodeRecord::id)
                .toList();
    }
}

package dev.skein.systemtests.faults.soak;

import dev.skein.client.ClientTls;
import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.local.launch.Certificates;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NamespacePlan;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.PlaceName;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ClusterStartException;
import dev.skein.systemtests.cluster.UserTokens;
import dev.skein.systemtests.faults.environment.Pause;
import dev.skein.systemtests.faults.participants.Access;
import dev.skein.systemtests.faults.participants.RoomTraffic;
import dev.skein.systemtests.faults.plan.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** The cluster of a soak run, with TLS at every port and access control, and its faults. */
final class SoakCluster implements AutoCloseable {
    static final String NAMESPACE = "chat";
    static final Duration RETENTION = Duration.ofMinutes(3);
    static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long OUTAGE_MILLIS = 20_000;
    private static final long POLL_MILLIS = 500;

    final LocalCluster processes;
    final SkeinClient operator;
    final Path trust;
    final String tokenSecret = UUID.randomUUID().toString();
    private final Credential root =
            Credential.apiKey("root." + UUID.randomUUID().toString().replace("-", ""));
    private final FaultPlan plan;

    SoakCluster(FaultPlan plan, Progress progress) throws IOException {
        this.plan = plan;
        Certificates certificates = new Certificates(plan.data());
        trust = certificates.trust();
        Certificates.Issued edge = certificates.issue("edge", List.of());
        Map<String, Object> settings = Map.of(
                "access",
                Map.of(
                        "rootKey",
                        Files.writeString(trust.resolveSibling("root.key"), root.secret())
                                .toString(),
                        "tokens",
                        Map.of("secret", tokenSecret, "audience", "skein", "holders", "users")),
                "edge",
                Map.of(
                        "tls",
                        Map.of(
                                "certificate",
                                edge.certificate().toString(),
                                "key",
                                edge.key().toString())),
                "webhooks",
                Map.of("allow", List.of("http://127.0.0.1:*/soak")),
                "logSegmentBytes",
                "4MiB",
                // Small enough to be full, and to drop files throughout the run.
                "auditLogBytes",
                "256KiB");
        NamespacePlan chat = new NamespacePlan(
                NAMESPACE,
                plan.shards(),
                "REGION",
                plan.regions().get(0),
                Map.of(
                        "changes",
                        true,
                        "payload",
                        "json",
                        "dedupWindow",
                        "2m",
                        "presence",
                        Map.of("enabled", true),
                        "retention",
                        Map.of("age", RETENTION.toSeconds() + "s")));
        try {
            processes = LocalCluster.start(
                    ClusterPlan.of(plan.regions(), plan.zones(), plan.wan(), plan.shards())
                            .withName("faults")
                            .withNamespaces(List.of(
                                    chat, RoomTraffic.namespace(plan.regions().get(0), RETENTION)))
                            .withLaunch(NodeLaunch.small().withNodeSettings(settings)),
                    plan.data(),
                    progress,
                    certificates);
        } catch (IOException failed) {
            throw new ClusterStartException(failed);
        }
        operator = connect(plan.regions().get(0));
    }

    /** A service in a region, behind the WAN emulator. */
    SkeinClient connect(String region) throws IOException {
        return SkeinClient.builder()
                .endpoints(Stream.concat(processes.endpoints(region).stream(), processes.endpoints().stream())
                        .distinct()
                        .toList())
                .region(region)
                .httpConnectProxy(processes.clientProxy(region))
                .tls(ClientTls.trusting(trust))
                .credential(root)
                .publishTimeout(PATIENCE)
                .requestTimeout(PATIENCE)
                .closeTimeout(Duration.ZERO)
                .build();
    }

    Access access() {
        return new Access(processes, root, new UserTokens(tokenSecret), Optional.of(trust));
    }

    /** Over nine rounds, each of three regions is killed, cut off and paused once. Returns what happened. */
    String loseRegion(int round) throws IOException, InterruptedException {
        String region = plan.regions()
                .get(Math.floorMod(plan.seed() + round, plan.regions().size()));
        PlaceName place = PlaceName.region(region);
        int mode = (round + round / plan.regions().size()) % 3;
        switch (mode) {
            case 0 -> processes.kill(place);
            case 1 -> processes.partition(place);
            default -> processes.pause(place);
        }
        Thread.sleep(OUTAGE_MILLIS);
        processes.restore(place);
        awaitHealthy();
        return region + List.of(" killed", " cut off", " paused").get(mode);
    }

    /** As the manual describes it. */
    String restartInTurn() throws IOException, InterruptedException {
        for (var node : processes.state().nodes()) {
            await(
                    node.id() + " is safe to stop",
                    () -> operator.admin().checkStop(node.id()).join().safe());
            processes.stopNodes(List.of(node.id()));
            processes.startDead(List.of(node.id()));
            awaitHealthy();
        }
        return "rolling restart";
    }

    void awaitHealthy() throws IOException, InterruptedException {
        await(
                "the goal is met and the leaders are at home",
                () -> operator.admin().status(false).join().namespaces().stream()
                        .filter(each -> each.goalMet() && each.shardsLedAtHome() == each.shards())
                        .map(ClusterStatus.NamespaceHealth::name)
                        .toList()
                        .containsAll(List.of(NAMESPACE, RoomTraffic.NAMESPACE)));
    }

    static void await(String what, BooleanSupplier condition) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            if (!Pause.upTo(POLL_MILLIS, deadline)) {
                throw new IOException("not within " + PATIENCE.toSeconds() + " s: " + what);
            }
        }
    }

    @Override
    public void close() {
        try (processes) {
            operator.close();
        }
    }
}

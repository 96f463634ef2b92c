package dev.skein.systemtests.faults.participants;

import dev.skein.client.Credential;
import dev.skein.client.SkeinClient;
import dev.skein.local.launch.ClusterPlan;
import dev.skein.local.launch.LocalCluster;
import dev.skein.local.launch.NodeLaunch;
import dev.skein.local.launch.NodeRecord;
import dev.skein.local.launch.Position;
import dev.skein.local.process.Progress;
import dev.skein.local.run.ClusterStartException;
import dev.skein.local.traffic.Leaders;
import dev.skein.local.wan.Cut;
import dev.skein.local.wan.WanRemote;
import dev.skein.systemtests.cluster.UserTokens;
import dev.skein.systemtests.faults.environment.Ground;
import dev.skein.systemtests.faults.plan.FaultPlan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Rounds of one fault each under {@link RoomTraffic}, on a cluster with access control and a gateway-only node. A cut
 * separates a node from the other nodes only, so its users still reach it. A fault lasts until every user has been
 * removed twice.
 */
public final class ParticipantsRun {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration PERIOD = Duration.ofMillis(200);

    private enum Kind {
        CUT_GATEWAY,
        CUT_LEADER,
        CUT_FOLLOWER,
        MOVE_LEADERS,
        KILL_LEADER
    }

    private final FaultPlan plan;
    private final Progress progress;
    private final Random random;
    private final Credential root =
            Credential.apiKey("root." + UUID.randomUUID().toString().replace("-", ""));
    private final UserTokens tokens = new UserTokens(UUID.randomUUID().toString());

    public ParticipantsRun(FaultPlan plan, Progress progress) {
        this.plan = plan;
        this.progress = progress;
        this.random = new Random(plan.seed());
    }

    /** @throws IOException if a step fails, so that there is nothing to judge */
    public ParticipantsReport run() throws IOException, InterruptedException {
        try (LocalCluster cluster = start()) {
            cluster.waitUntilAllLed(TIMEOUT);
            String gateway = cluster.scaling()
                    .add(List.of(Position.gateway(pick(plan.regions()))))
                    .get(0);
            Access access = new Access(cluster, root, tokens, Optional.empty());
            try (RoomTraffic traffic = new RoomTraffic(access, plan.seed())) {
                traffic.start(PERIOD);
                long deadline = System.nanoTime() + plan.duration().toNanos();
                int round = 0;
                do {
                    round(Kind.values()[round++ % Kind.values().length], access, traffic, gateway);
                } while (round != plan.rounds() && System.nanoTime() < deadline);
                progress.say("adding everybody again");
                return new ParticipantsReport(plan, traffic.finish(plan.patience()), traffic.faults());
            }
        }
    }

    private void round(Kind kind, Access access, RoomTraffic traffic, String gateway)
            throws IOException, InterruptedException {
        LocalCluster cluster = access.cluster();
        Leaders leaders = new Leaders(cluster.status(true));
        Set<String> leading = leaders.leadingNodes();
        List<String> voters = leaders.voters(RoomTraffic.NAMESPACE, 0);
        String node = switch (kind) {
            case CUT_GATEWAY -> gateway;
            case CUT_LEADER, KILL_LEADER -> pickPreferring(voters, leading::contains);
            case CUT_FOLLOWER, MOVE_LEADERS -> pickPreferring(voters, voter -> !leading.contains(voter));
        };
        String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + node;
        progress.say(name);

        try (WanRemote wan = cluster.wan()) {
            switch (kind) {
                case CUT_GATEWAY, CUT_LEADER, CUT_FOLLOWER -> cutOff(cluster, wan, node);
                case KILL_LEADER -> cluster.killNodes(List.of(node));
                case MOVE_LEADERS -> moveLeaders(access, node);
            }
            long since = System.nanoTime();
            traffic.awaitRemovals(since);
            traffic.survived(name, since);
            wan.healAll();
        }
        cluster.startDead(List.of(node));
        cluster.waitUntilWhole(TIMEOUT);
    }

    private static void cutOff(LocalCluster cluster, WanRemote wan, String node) throws IOException {
        for (NodeRecord other : cluster.state().nodes()) {
            if (!other.id().equals(node)) {
                wan.cut(new Cut(node, other.id(), true));
            }
        }
    }

    /** A transfer is refused while the target is behind, so it is repeated. */
    private void moveLeaders(Access access, String node) throws IOException, InterruptedException {
        try (SkeinClient operator =
                access.connect(access.cluster().state().node(node).orElseThrow(), root)) {
            for (int shard = 0; shard < RoomTraffic.SHARDS; shard++) {
                int number = shard;
                RoomTraffic.await(
                        node + " leads shard " + shard,
                        () -> operator.admin()
                                .transferLeadership(RoomTraffic.NAMESPACE, number, node)
                                .handle((done, failure) -> failure == null)
                                .join());
            }
        }
    }

    private String pickPreferring(List<String> nodes, Predicate<String> preferred) {
        List<String> best = nodes.stream().filter(preferred).toList();
        return pick(best.isEmpty() ? nodes : best);
    }

    private String pick(List<String> names) {
        return Ground.pick(names, random);
    }

    private LocalCluster start() throws ClusterStartException {
        try {
            Path key = Files.writeString(Files.createDirectories(plan.data()).resolve("root.key"), root.secret());
            var issuer = Map.of("secret", tokens.secret(), "audience", "skein", "holders", "users");
            List<String> flags =
                    plan.mutant().isEmpty() ? List.of() : plan.mutant().get().serverFlags(plan.data());
            NodeLaunch launch = NodeLaunch.small()
                    .withNodeSettings(Map.of(
                            "access", Map.of("rootKey", key.toAbsolutePath().toString(), "tokens", issuer)))
                    .withMoreJvmFlags(flags);
            ClusterPlan wanted = ClusterPlan.of(plan.regions(), plan.zones(), plan.wan(), RoomTraffic.SHARDS)
                    .withName("faults")
                    .withNamespaces(List.of(RoomTraffic.namespace(plan.regions().get(0), Duration.ofDays(1))))
                    .withLaunch(launch);
            return LocalCluster.start(wanted, plan.data(), progress);
        } catch (IOException failed) {
            throw new ClusterStartException(failed);
        }
    }
}

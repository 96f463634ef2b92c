package dev.skein.cli.operate;

import dev.skein.cli.balancer.BalancerFormat;
import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.cli.rpc.OperatorCalls;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.admin.SurvivalGoal;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.BalancerStatus;
import dev.skein.proto.admin.v1.StatusRequest;
import dev.skein.proto.admin.v1.StatusResponse;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the cluster as one node knows it. */
@Command(name = "status", description = "Prints nodes and namespaces, and what each namespace would survive now.")
public final class StatusCommand implements Callable<Integer> {

    private static final long MIB = 1 << 20;

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--shards", description = "Print every shard.")
    private boolean shards;

    @Option(
            names = "--check",
            arity = "0..1",
            fallbackValue = "HEALTHY",
            paramLabel = "LEVEL",
            description = "Exit with 1 unless the cluster is HEALTHY (the default: all nodes are alive and all survival"
                    + " goals are met) or AVAILABLE (every shard has a leader).")
    private @Nullable Level check;

    /** What {@code --check} requires. */
    enum Level {
        AVAILABLE,
        HEALTHY
    }

    @Override
    public Integer call() {
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            StatusRequest request = StatusRequest.newBuilder().setShards(shards).build();
            StatusResponse response = new OperatorCalls(client).call(AdminGrpc.getStatusMethod(), request);
            ClusterStatus status = OperatorCalls.clusterStatus(response);
            Optional<BalancerStatus> balancer =
                    response.hasBalancer() ? Optional.of(response.getBalancer()) : Optional.empty();
            if (output.json()) {
                output.print(json(status, balancer), "");
            } else {
                print(output, status, balancer);
            }
            if (check == null) {
                return 0;
            }
            List<String> findings =
                    check == Level.HEALTHY ? StatusFindings.all(status) : StatusFindings.outages(status);
            findings.forEach(finding -> output.note("skein: check failed: " + finding));
            return findings.isEmpty() ? 0 : ExitCode.SOFTWARE;
        }
    }

    private static void print(Output output, ClusterStatus status, Optional<BalancerStatus> balancer) {
        output.line("cluster " + status.clusterName() + " (" + status.clusterId() + "), reported by "
                + status.answeredBy());
        output.line(StatusFindings.featureLevel(status));
        StatusFindings.outages(status).forEach(outage -> output.line("UNAVAILABLE: " + outage));
        status.warnings().forEach(warning -> output.line("WARNING: " + warning));
        output.line("");
        nodes(status).lines().forEach(output::line);
        status.nodes().stream()
                .filter(node -> node.catchUp().shards() > 0)
                .map(StatusCommand::catchUpLine)
                .forEach(output::line);
        balancer.map(BalancerFormat::lines).orElse(List.of()).forEach(output::line);
        output.line("");
        namespaces(status).lines().forEach(output::line);
        for (ClusterStatus.NamespaceHealth namespace : status.namespaces()) {
            if (!namespace.goalText().isEmpty()) {
                output.line(namespace.name() + ": " + namespace.goalText());
            }
        }
        for (ClusterStatus.NamespaceHealth namespace : status.namespaces()) {
            if (!namespace.shardStatus().isEmpty()) {
                output.line("");
                shards(namespace).lines().forEach(output::line);
                fences(namespace).forEach(output::line);
            }
        }
    }

    private static Output.Table nodes(ClusterStatus status) {
        var table = new Output.Table(
                "NODE",
                "REGION",
                "ZONE",
                "STATE",
                "ENDPOINT",
                "LEADS",
                "REPLICAS",
                "SESSIONS",
                "RSS MiB",
                "VERSION",
                "LEVEL",
                "NOTE");
        for (ClusterStatus.Node node : status.nodes()) {
            table.row(
                    node.node(),
                    node.region(),
                    node.zone(),
                    node.state(),
                    node.endpoint(),
                    node.shardsLed(),
                    node.replicas(),
                    node.sessions(),
                    node.rssBytes() / MIB,
                    node.version().isEmpty() ? "-" : node.version(),
                    node.featureLevel() == 0 ? "-" : node.featureLevel(),
                    note(node));
        }
        return table;
    }

    private static String note(ClusterStatus.Node node) {
        if (node.gateway()) {
            return node.draining() ? "gateway, draining" : "gateway, " + node.utilizationPercent() + "% utilized";
        }
        if (!node.quarantined().isEmpty()) {
            return "quarantined: " + node.quarantined();
        }
        if (!node.disk().isEmpty()) {
            return "disk: " + node.disk();
        }
        if (node.leaving()) {
            return "being removed";
        }
        return node.draining() ? "draining" : node.scrub();
    }

    private static String catchUpLine(ClusterStatus.Node node) {
        ClusterStatus.CatchUp catchUp = node.catchUp();
        return String.format(
                Locale.ROOT,
                "%s is catching up: %,d entries missing in %d shards, %.1f MiB/s from %s",
                node.node(),
                catchUp.entriesMissing(),
                catchUp.shards(),
                (double) catchUp.bytesPerSecond() / MIB,
                catchUp.sources().isEmpty() ? "no node yet" : String.join(", ", catchUp.sources()));
    }

    private static Output.Table namespaces(ClusterStatus status) {
        var table = new Output.Table(
                "NAMESPACE",
                "GOAL",
                "MET",
                "SHARDS",
                "LED",
                "AT HOME",
                "HOME",
                "FSYNC",
                "SURVIVES",
                "WOULD NOT SURVIVE");
        for (ClusterStatus.NamespaceHealth namespace : status.namespaces()) {
            table.row(
                    namespace.name(),
                    namespace.survivalGoal(),
                    namespace.goalMet() ? "yes" : "NO",
                    namespace.shards(),
                    namespace.shardsLed(),
                    namespace.shardsLedAtHome(),
                    namespace.autoHome() ? "auto" : namespace.homeRegion(),
                    namespace.fsync(),
                    losses(namespace, true),
                    losses(namespace, false));
        }
        return table;
    }

    /** Regions, and also zones if the goal is about them. */
    private static String losses(ClusterStatus.NamespaceHealth namespace, boolean survives) {
        boolean zonal = namespace.survivalGoal() == SurvivalGoal.ZONE;
        String places = Stream.concat(namespace.regions().stream(), zonal ? namespace.zones().stream() : Stream.empty())
                .filter(loss -> loss.survives() == survives)
                .map(ClusterStatus.LossForecast::what)
                .collect(Collectors.joining(","));
        return places.isEmpty() && survives ? "nothing" : places;
    }

    private static Output.Table shards(ClusterStatus.NamespaceHealth namespace) {
        var table = new Output.Table("SHARD", "LEADER", "TERM", "REPLICAS");
        for (ClusterStatus.Shard shard : namespace.shardStatus()) {
            String replicas = shard.replicas().stream()
                    .map(replica -> replica.node() + "=" + replica.role() + "@" + replica.appliedIndex())
                    .collect(Collectors.joining(" "));
            String leader = shard.leader().isEmpty() ? "none" : shard.leader();
            table.row(namespace.name() + "/" + shard.shard(), leader, shard.term(), replicas);
        }
        return table;
    }

    private static List<String> fences(ClusterStatus.NamespaceHealth namespace) {
        return namespace.shardStatus().stream()
                .flatMap(shard -> shard.replicas().stream()
                        .filter(replica -> !replica.fenced().isEmpty())
                        .map(replica -> namespace.name() + "/" + shard.shard() + " is fenced on " + replica.node()
                                + ": " + replica.fenced()))
                .toList();
    }

    private static Map<String, Object> json(ClusterStatus status, Optional<BalancerStatus> balancer) {
        return Json.of(
                "clusterId",
                status.clusterId(),
                "clusterName",
                status.clusterName(),
                "answeredBy",
                status.answeredBy(),
                "nodes",
                status.nodes().stream().map(StatusCommand::node).toList(),
                "namespaces",
                status.namespaces().stream().map(StatusCommand::namespace).toList(),
                "control",
                shard(status.control()),
                "featureLevel",
                status.featureLevel(),
                "available",
                StatusFindings.outages(status).isEmpty(),
                "warnings",
                status.warnings(),
                "problems",
                StatusFindings.all(status),
                "balancer",
                balancer.map(BalancerFormat::json).orElse(Map.of()));
    }

    private static Map<String, Object> node(ClusterStatus.Node node) {
        return Json.of(
                "node",
                node.node(),
                "region",
                node.region(),
                "zone",
                node.zone(),
                "endpoint",
                node.endpoint(),
                "state",
                node.state(),
                "draining",
                node.draining(),
                "quarantined",
                node.quarantined(),
                "shardsLed",
                node.shardsLed(),
                "replicas",
                node.replicas(),
                "sessions",
                node.sessions(),
                "incarnation",
                node.incarnation(),
                "rssBytes",
                node.rssBytes(),
                "disk",
                node.disk(),
                "scrub",
                node.scrub(),
                "catchUp",
                catchUp(node.catchUp()),
                "version",
                node.version(),
                "featureLevel",
                node.featureLevel(),
                "gateway",
                node.gateway(),
                "utilizationPercent",
                node.utilizationPercent(),
                "leaving",
                node.leaving());
    }

    private static Map<String, Object> catchUp(ClusterStatus.CatchUp catchUp) {
        return Json.of(
                "shards", catchUp.shards(),
                "entriesMissing", catchUp.entriesMissing(),
                "bytesPerSecond", catchUp.bytesPerSecond(),
                "sources", catchUp.sources());
    }

    private static Map<String, Object> namespace(ClusterStatus.NamespaceHealth namespace) {
        return Json.of(
                "name", namespace.name(),
                "survivalGoal", namespace.survivalGoal().name(),
                "fsync", namespace.fsync().name(),
                "homeRegion", namespace.homeRegion(),
                "autoHome", namespace.autoHome(),
                "shards", namespace.shards(),
                "shardsLed", namespace.shardsLed(),
                "shardsLedAtHome", namespace.shardsLedAtHome(),
                "goalMet", namespace.goalMet(),
                "goalText", namespace.goalText(),
                "regions", namespace.regions().stream().map(StatusCommand::loss).toList(),
                "zones", namespace.zones().stream().map(StatusCommand::loss).toList(),
                "shardStatus",
                        namespace.shardStatus().stream()
                                .map(StatusCommand::shard)
                                .toList());
    }

    private static Map<String, Object> loss(ClusterStatus.LossForecast loss) {
        return Json.of("what", loss.what(), "survives", loss.survives(), "shardsLost", loss.shardsLost());
    }

    private static Map<String, Object> shard(ClusterStatus.Shard shard) {
        return Json.of(
                "shard", shard.shard(),
                "leader", shard.leader(),
                "term", shard.term(),
                "replicas",
                        shard.replicas().stream().map(StatusCommand::replica).toList());
    }

    private static Map<String, Object> replica(ClusterStatus.Replica replica) {
        return Json.of(
                "node", replica.node(),
                "voter", replica.voter(),
                "role", replica.role(),
                "lastIndex", replica.lastIndex(),
                "appliedIndex", replica.appliedIndex(),
                "committedIndex", replica.committedIndex(),
                "digest", Long.toHexString(replica.digest()),
                "lag", replica.lag(),
                "fenced", replica.fenced());
    }
}

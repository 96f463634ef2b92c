package dev.skein.cli.messages;

import dev.skein.cli.options.ClusterOptions;
import dev.skein.cli.output.Json;
import dev.skein.cli.output.Output;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Admin;
import dev.skein.client.admin.ChannelRow;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.admin.ClusterStatus.NamespaceHealth;
import dev.skein.client.admin.ClusterStatus.Replica;
import dev.skein.client.admin.ClusterStatus.Shard;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Prints which channels there are. */
@Command(
        name = "channels",
        description = "Lists channels with their first retained and last serials, ordered by shard.")
public final class ChannelsCommand implements Callable<Integer> {

    private static final Set<String> ANSWERING = Set.of("leader", "follower", "learner");

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "NAMESPACE[:PREFIX]",
            defaultValue = "default",
            description = "For example orders, or orders:2026-; default: default.")
    private String which = "";

    @Override
    public Integer call() {
        String namespace = which.split(":", 2)[0];
        String prefix = which.contains(":") ? which : namespace + ":";
        Output output = cluster.output();
        try (SkeinClient client = cluster.connect()) {
            ClusterStatus status = BlockingClient.await(client.admin().status(true));
            NamespaceHealth found = status.namespaces().stream()
                    .filter(each -> each.name().equals(namespace))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException("NAMESPACE: " + namespace
                            + " (expected: one of "
                            + status.namespaces().stream()
                                    .map(NamespaceHealth::name)
                                    .toList() + ")"));
            Map<String, String> endpoints = status.nodes().stream()
                    .collect(Collectors.toMap(ClusterStatus.Node::node, ClusterStatus.Node::endpoint, (a, b) -> b));
            for (Shard shard : found.shardStatus()) {
                print(client.adminAt(endpoint(found, shard, endpoints)), namespace, shard.shard(), prefix, output);
            }
        }
        return 0;
    }

    private static String endpoint(NamespaceHealth namespace, Shard shard, Map<String, String> endpoints) {
        return shard.replicas().stream()
                .filter(replica -> ANSWERING.contains(replica.role()) && endpoints.containsKey(replica.node()))
                .max(Comparator.comparing((Replica replica) -> replica.role().equals("leader"))
                        .thenComparing(Replica::appliedIndex))
                .map(replica -> endpoints.get(replica.node()))
                .orElseThrow(() -> new IllegalStateException("shard " + namespace.name() + "/" + shard.shard()
                        + ": no replica is reachable; see skein status"));
    }

    private static void print(Admin node, String namespace, int shard, String prefix, Output output) {
        String after = "";
        for (List<ChannelRow> page = next(node, namespace, shard, prefix, after);
                !page.isEmpty();
                page = next(node, namespace, shard, prefix, after)) {
            page.forEach(row -> output.print(
                    Json.of("channel", row.channel(), "firstSerial", row.firstSerial(), "lastSerial", row.lastSerial()),
                    row.channel() + "  " + row.firstSerial() + ".." + row.lastSerial()));
            after = page.get(page.size() - 1).channel();
        }
    }

    private static List<ChannelRow> next(Admin node, String namespace, int shard, String prefix, String after) {
        return BlockingClient.await(node.channels(namespace, shard, prefix, after));
    }
}

package dev.skein.systemtests.backup;

import static dev.skein.client.BlockingClient.await;
import static dev.skein.core.testing.Eventually.eventually;

import dev.skein.client.OutgoingMessage;
import dev.skein.client.Receipt;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.Capability;
import dev.skein.client.admin.KeySpec;
import dev.skein.client.admin.Namespace;
import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.NamespaceSpec;
import dev.skein.client.admin.Permission;
import dev.skein.client.admin.Quota;
import dev.skein.client.admin.Retention;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.systemtests.cluster.ForcedRecovery;
import dev.skein.systemtests.cluster.RunningCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** Steps of the tests that back up a cluster before and after a forced recovery. */
final class Recoveries {

    private Recoveries() {}

    static SkeinClient connect(RunningCluster cluster, List<String> nodes) {
        return SkeinClient.builder()
                .endpoints(cluster.server(nodes.get(0)).clientAddress())
                .followRoutes(false)
                .requestTimeout(Duration.ofSeconds(60))
                .publishTimeout(Duration.ofSeconds(60))
                .build();
    }

    static Receipt publish(SkeinClient client, String channel, String text) {
        return client.blocking().publish(channel, OutgoingMessage.of(text));
    }

    static void awaitControlLeader(SkeinClient client) {
        eventually(() -> await(
                client.admin().alterNamespace(NamespaceChange.of("default").withRetention(Retention.unlimited()))));
    }

    static String createKey(SkeinClient client) {
        List<Capability> capabilities = List.of(new Capability("*", List.of(Permission.PUBLISH)));
        KeySpec spec = new KeySpec("test", capabilities, Quota.unlimited(), Optional.empty());
        return await(client.admin().createKey(spec)).key().id();
    }

    static RecoverResponse recover(SkeinClient client, List<String> lost) {
        AtomicReference<RecoverResponse> report = new AtomicReference<>();
        eventually(Duration.ofMinutes(2), () -> report.set(await(ForcedRecovery.start(client, lost))));
        return report.get();
    }

    static NamespaceSpec specOf(SkeinClient client, String name) {
        return await(client.admin().namespaces()).stream()
                .map(Namespace::spec)
                .filter(spec -> spec.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    static List<String> without(List<String> nodes, List<String> others) {
        return nodes.stream().filter(node -> !others.contains(node)).toList();
    }
}

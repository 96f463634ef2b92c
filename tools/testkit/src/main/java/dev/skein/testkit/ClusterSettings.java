package dev.skein.testkit;

import dev.skein.client.admin.NamespaceSpec;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What a test asks for. Each region has one node. */
record ClusterSettings(
        List<String> regions,
        List<NamespaceSpec> namespaces,
        Optional<String> tokenSecret,
        List<String> webhookAllow,
        Map<String, URI> hooks,
        boolean serviceTokens) {

    /** Of a namespace that names no number. Each shard is a Raft group, and costs time at the start. */
    static final int SHARDS = 2;

    private static final int SECRET_LENGTH_MIN = 32;

    static ClusterSettings of(String... regions) {
        return new ClusterSettings(List.of(regions), List.of(), Optional.empty(), List.of(), Map.of(), false);
    }

    ClusterSettings withNamespace(NamespaceSpec spec) {
        if (spec.name().equals("default")
                || namespaces.stream().anyMatch(other -> other.name().equals(spec.name()))) {
            throw new IllegalArgumentException("namespace: " + spec.name()
                    + " (expected: a new name; change an existing one with client().admin().alterNamespace)");
        }
        NamespaceSpec sized = spec.shards() == 0 ? spec.withShards(SHARDS) : spec;
        return new ClusterSettings(
                regions,
                Stream.concat(namespaces.stream(), Stream.of(sized)).toList(),
                tokenSecret,
                webhookAllow,
                hooks,
                serviceTokens);
    }

    ClusterSettings withTokenSecret(String secret) {
        if (secret.length() < SECRET_LENGTH_MIN) {
            throw new IllegalArgumentException(
                    "tokenSecret: " + secret.length() + " characters (expected: at least " + SECRET_LENGTH_MIN + ")");
        }
        return new ClusterSettings(regions, namespaces, Optional.of(secret), webhookAllow, hooks, serviceTokens);
    }

    ClusterSettings withWebhookAllow(String prefix) {
        List<String> allow =
                Stream.concat(webhookAllow.stream(), Stream.of(prefix)).toList();
        return new ClusterSettings(regions, namespaces, tokenSecret, allow, hooks, serviceTokens);
    }

    ClusterSettings withHook(String event, URI endpoint) {
        Map<String, URI> all = new TreeMap<>(hooks);
        all.put(event, endpoint);
        return new ClusterSettings(regions, namespaces, tokenSecret, webhookAllow, all, serviceTokens);
    }

    ClusterSettings withServiceTokens() {
        return new ClusterSettings(regions, namespaces, tokenSecret, webhookAllow, hooks, true);
    }
}

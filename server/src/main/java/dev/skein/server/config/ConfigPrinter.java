package dev.skein.server.config;

import dev.skein.core.text.Durations;
import dev.skein.core.text.Printable;
import dev.skein.core.text.Sizes;
import dev.skein.replication.DiskRules;
import dev.skein.server.elastic.ShedRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Writes a configuration as YAML with all defaults filled in; each option's comment says what it does and what higher and lower
 * cost. What it writes can be read again and has the same cluster hash.
 */
public final class ConfigPrinter {

    private final StringBuilder out = new StringBuilder();

    private ConfigPrinter() {}

    /** The whole file. */
    public static String print(SkeinConfig config) {
        ConfigPrinter printer = new ConfigPrinter();
        printer.cluster(config.cluster());
        printer.node(config.node());
        return printer.out.toString();
    }

    private void cluster(ClusterConfig cluster) {
        comment("", "Must be the same on every node. A node with a different cluster part cannot join.");
        comment("", "Hash of this part: " + cluster.hash());
        line("", "cluster:");
        option("  ", "name", cluster.name(), "Name of the cluster.");
        option(
                "  ",
                "regions",
                "[" + String.join(", ", quoteAll(cluster.regions())) + "]",
                "In order of preference: the first is the default home region.");
        timing(cluster.timing());
        comment("  ", "Founding members: they form the cluster and its control group when it first starts.");
        line("  ", "nodes:");
        cluster.nodes().forEach(node -> line("    ", "- " + entry(node)));
        comment("  ", "Created when the cluster first starts; changed later at run time only.");
        line("  ", "namespaces:" + (cluster.namespaces().isEmpty() ? " []" : ""));
        cluster.namespaces().forEach(this::namespace);
    }

    private void timing(Timing timing) {
        comment("  ", "Raft timeouts: a preset (" + Timing.presets() + ") or these values.");
        line("  ", "timing:");
        String higher = "Higher: slower failover. Lower: needless elections.";
        option(
                "    ",
                "zoneElectionTimeout",
                text(timing.zone().timeout()),
                "Election timeout for voters in one region. " + higher);
        option(
                "    ",
                "zoneElectionSpread",
                text(timing.zone().spread()),
                "Random jitter added to it. Higher: slower failover. Lower: candidates collide.");
        option(
                "    ",
                "regionElectionTimeout",
                text(timing.region().timeout()),
                "The same across regions; at least the heartbeat interval + the largest round trip + 200ms. " + higher);
        option(
                "    ",
                "regionElectionSpread",
                text(timing.region().spread()),
                "Random jitter added to it; about 2 times the largest round trip.");
        option(
                "    ",
                "heartbeatDivisor",
                timing.heartbeatDivisor(),
                "Heartbeats per election timeout. Higher: more idle load. Lower: less tolerance of packet loss.");
    }

    private void namespace(NamespaceConfig namespace) {
        line("    ", "- name: " + quote(namespace.name()));
        String in = "      ";
        option(
                in,
                "shards",
                namespace.shards(),
                "Raft groups, fixed for ever. Higher: spreads load wider, costs idle load and memory.");
        option(
                in,
                "survivalGoal",
                word(namespace.survivalGoal()),
                "region or zone: what acknowledged messages outlive. Region costs a round trip between regions.");
        option(
                in,
                "homeRegion",
                quote(namespace.homeRegion()),
                "Where leaders prefer to be: publishing is fastest there.");
        option(
                in,
                "voters",
                namespace.voters(),
                "3 or 5; 0: what goal and nodes suggest. More: survives more, costs disk and traffic.");
        option(
                in,
                "fsync",
                word(namespace.fsync()),
                "always: on disk before the acknowledgement. interval: faster, lost if a quorum loses power at once.");
        comment(in, "How long messages are kept, per channel; 0 means without limit. Higher costs disk.");
        line(in, "retention:");
        option(in + "  ", "age", text(namespace.retentionAge()), "In log time.");
        option(in + "  ", "bytes", Sizes.format(namespace.retentionBytes()), "Of message bodies.");
        option(in + "  ", "messages", namespace.retentionMessages(), "Messages.");
        option(
                in + "  ",
                "forgetChannelsAfter",
                text(namespace.forgetChannelsAfter()),
                "Empty channels idle for this long are deleted; new channels then start above serial 1.");
        option(
                in,
                "dedupWindow",
                text(namespace.dedupWindow()),
                "How long message ids are remembered. Higher: later retries are caught, costs memory and disk.");
        option(
                in,
                "messageSizeMax",
                Sizes.format(namespace.messageSizeMax()),
                "Largest message. Higher: others wait longer behind it.");
        option(
                in,
                "payload",
                word(namespace.payload()),
                "any, json or json_object: what every publisher must send. Choose json where browsers subscribe.");
        presence(in, namespace.presence());
        comment(in, "What gateway clients may do, if their credentials also allow it.");
        line(in, "edge:");
        EdgeRuleWords.print(namespace.edge()).forEach((key, value) -> line(in + "  ", key + ": " + value));
    }

    private void presence(String in, PresenceConfig presence) {
        comment(in, "Whether channels track their members.");
        line(in, "presence:");
        option(in + "  ", "enabled", presence.enabled(), "Joins and leaves are written to the log.");
        option(
                in + "  ",
                "lease",
                text(presence.lease()),
                "How long members of a failed node stay listed. Lower: short outages remove them.");
        option(in + "  ", "membersMax", presence.membersMax(), "In one channel. Higher: costs memory.");
        option(
                in + "  ",
                "joinLeave",
                word(presence.joinLeave()),
                "none, asked or all: subscribers that get join and leave events. Costly in large channels.");
    }

    private void node(NodeConfig node) {
        comment("", "Settings of this node.");
        line("", "node:");
        option("  ", "id", quote(node.self().id().value()), "Unique in the cluster, stable over restarts.");
        option(
                "  ",
                "region",
                quote(node.self().region()),
                "A founding member's place and addresses come from the cluster part.");
        option("  ", "zone", quote(node.self().zone()), "Failure domain in the region.");
        option("  ", "peer", quote(node.self().peer()), "Where other nodes reach it.");
        option("  ", "client", quote(node.self().client()), "Where clients reach it.");
        transport(node.transport());
        new AccessPrinter(this).print(node.access());
        edge(node.edge());
        option(
                "  ",
                "dataDirectory",
                file(node.dataDirectory()),
                "Everything it stores. Belongs to this node of this cluster only.");
        if (node.metrics().isPresent()) {
            option("  ", "metrics", quote(node.metrics().get()), "Where /metrics, /health and /ready are served.");
        } else {
            comment(
                    "  ",
                    "metrics: \"127.0.0.1:7301\"   Where /metrics, /health and /ready are served; unset: nowhere.");
        }
        option(
                "  ",
                "snapshotEntries",
                node.snapshotEntries(),
                "Entries after which a shard takes a snapshot. Higher: longer restarts. Lower: more disk work.");
        option("  ", "snapshotBytes", Sizes.format(node.snapshotBytes()), "The same by bytes.");
        option(
                "  ",
                "logSegmentBytes",
                Sizes.format(node.logSegmentBytes()),
                "Size of the log's files. Higher: space is freed later. Lower: more files.");
        disk(node.disk());
        option(
                "  ",
                "scrubBytesPerSecond",
                Sizes.format(node.scrub().bytesPerSecond()),
                "Read rate of the background check for corruption, minus what clients write; 0B: off.");
        option("  ", "scrubPause", text(node.scrub().pause()), "Pause between two passes of that check.");
        option(
                "  ",
                "catchUpBytesPerSecond",
                Sizes.format(node.catchUpBytesPerSecond()),
                "How fast new replicas copy history, all shards together. Higher: done sooner. Lower: less load.");
        option(
                "  ",
                "eventLoopThreads",
                node.eventLoopThreads(),
                "Threads for gRPC connections; the gateway has as many again. At most one for each core is useful.");
        option("  ", "sessionsMax", node.sessionsMax(), "Client sessions; more are redirected. Higher: more memory.");
        option(
                "  ",
                "replicasMax",
                node.replicasMax(),
                "Shard replicas that may be placed on this node. Higher: more memory, heartbeats and start-up time.");
        option(
                "  ",
                "featureLevelMax",
                node.featureLevelMax(),
                "Highest feature level that this node reports. Lower: rollback stays possible, new features stay off.");
        shedding(node.shedding());
    }

    private void shedding(ShedRules rules) {
        comment("  ", "How sessions move between nodes, for drains and load balancing.");
        line("  ", "shedding:");
        option(
                "    ",
                "takesPerSecond",
                rules.takesPerSecond(),
                "Moved sessions that this node accepts per second. Higher: faster drains. Lower: smoother load.");
        option(
                "    ",
                "tolerancePercent",
                rules.tolerancePercent(),
                "Sessions above its share that the node tolerates. Lower: better balance, more moves.");
        option(
                "    ",
                "settled",
                text(rules.settled()),
                "Younger sessions are not moved for balance. Higher: fewer moves, slower balancing.");
    }

    private void disk(DiskRules disk) {
        option(
                "  ",
                "diskStall",
                text(disk.stallAfter()),
                "After a write or fsync this slow, the node gives up its leaderships. Higher: longer stalls.");
        option(
                "  ",
                "diskStallEnd",
                text(disk.stallEnd()),
                "After a write or fsync this slow, the process exits; 0s: never.");
        option(
                "  ",
                "diskFreeMin",
                Sizes.format(disk.freeBytesMin()),
                "With less free space, the node transfers its leaderships or refuses publishes. At a quarter of it,"
                        + " it stops writing.");
    }

    private void transport(TransportConfig transport) {
        if (!(transport instanceof TransportConfig.Tls tls)) {
            option("  ", "transport", "plaintext", "tls or plaintext, the latter on loopback addresses only.");
            return;
        }
        option("  ", "transport", "tls", "tls or plaintext, the latter on loopback addresses only.");
        comment("  ", "The node's certificate and key, and the CA certificates; scripts/certificates creates a set.");
        line("  ", "tls:");
        String in = "    ";
        option(
                in,
                "certificate",
                file(tls.files().certificate()),
                "PEM: names this node, skein://CLUSTER/node/REGION/NODE.");
        option(in, "key", file(tls.files().key()), "PEM: its private key, not encrypted.");
        option(in, "trust", file(Objects.requireNonNull(tls.files().trust())), "PEM: the trusted CA certificates.");
        option(
                in,
                "clientCertificates",
                word(tls.clientCertificates()),
                "optional or required: whether clients must have a certificate from one of these CAs.");
        option(in, "reload", text(tls.reload()), "How often the files are checked for changes; no restart is needed.");
    }

    private void edge(Optional<EdgeConfig> edge) {
        if (edge.isEmpty()) {
            comment("  ", "edge: {}   The gateway for browsers and phones; unset: none.");
            return;
        }
        comment("  ", "The gateway for browsers and phones.");
        line("  ", "edge:");
        option("    ", "listen", quote(edge.get().listen()), "Where it listens.");
        option(
                "    ",
                "transport",
                edge.get().transport(),
                "tls: by the port itself; proxied: by a proxy before it; plaintext: on loopback only.");
        edge.get().tls().ifPresent(tls -> {
            line("    ", "tls:");
            option(
                    "      ",
                    "certificate",
                    file(tls.files().certificate()),
                    "PEM: what clients see, and who signed it.");
            option("      ", "key", file(tls.files().key()), "PEM: its private key, not encrypted.");
            option(
                    "      ",
                    "reload",
                    text(tls.reload()),
                    "How often the files are checked for changes; no restart is needed.");
        });
        String origins =
                edge.get().origins().stream().map(ConfigPrinter::quote).collect(Collectors.joining(", ", "[", "]"));
        option("    ", "origins", origins, "Allowed browser origins; other clients are not checked.");
    }

    static String file(Path path) {
        return yamlString(path.toString().replace("$", "$$"));
    }

    private static String entry(NodeEntry node) {
        return "{id: " + quote(node.id().value()) + ", region: " + quote(node.region()) + ", zone: "
                + quote(node.zone()) + ", peer: " + quote(node.peer()) + ", client: " + quote(node.client()) + "}";
    }

    void option(String indent, String key, Object value, String comment) {
        comment(indent, comment);
        line(indent, key + ": " + value);
    }

    void comment(String indent, String text) {
        line(indent, "# " + text);
    }

    void line(String indent, String text) {
        out.append(indent).append(text).append('\n');
    }

    private static List<String> quoteAll(List<String> texts) {
        return texts.stream().map(ConfigPrinter::quote).toList();
    }

    /** Quoted, because YAML reads some words and numbers as something else. */
    static String quote(String text) {
        return yamlString(text.replace("${", "$${"));
    }

    private static String yamlString(String text) {
        return "\"" + Printable.escape(text.replace("\\", "\\\\").replace("\"", "\\\"")) + "\"";
    }

    private static String text(Duration duration) {
        return Durations.format(duration);
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}

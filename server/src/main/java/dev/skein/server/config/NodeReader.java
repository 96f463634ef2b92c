package dev.skein.server.config;

import dev.skein.core.NodeId;
import dev.skein.core.text.Durations;
import dev.skein.core.tls.Loopback;
import dev.skein.replication.DiskRules;
import dev.skein.replication.ScrubConfig;
import dev.skein.server.config.NodeConfig.Role;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the {@code node} part. */
final class NodeReader {
    private static final String GATEWAY_ZONE = "any";

    private static final int ALLOW_MAX = 256;

    private static final String ACCESS_EXPECTED =
            "a mapping such as {rootKey: FILE}, or none to let anyone do anything, because ";

    private NodeReader() {}

    static NodeConfig read(Section section, ClusterConfig cluster) {
        String id = section.get(Options.ID);
        Optional<NodeEntry> founder = id.isEmpty() ? Optional.empty() : cluster.node(new NodeId(id));
        Role role = section.get(Options.ROLE);
        if (role == Role.GATEWAY && (founder.isPresent() || cluster.founders().contains(id))) {
            section.refuse(Options.ROLE, "gateway", "storage, because " + id + " is a founding node");
        }
        NodeEntry self =
                founder.map(entry -> sameAs(section, entry)).orElseGet(() -> joining(section, id, role, cluster));
        Section listen = section.section(Options.NODE_LISTEN);
        String peerListen = listen.get(Options.PEER_LISTEN, self.peer());
        String clientListen = listen.get(Options.CLIENT_LISTEN, self.client());
        boolean declaredOpen = section.isText(Options.ACCESS);
        boolean controlled = section.has(Options.ACCESS) && !declaredOpen;
        NodeConfig node = new NodeConfig(
                self,
                founder.isPresent(),
                role,
                peerListen,
                clientListen,
                PortReader.transport(section, addresses(self, cluster, peerListen, clientListen)),
                section.get(Options.COMPRESSION),
                AccessReader.read(section),
                declaredOpen,
                section.optionalSection(Options.EDGE).map(edge -> PortReader.edge(edge, controlled)),
                webhooks(section.section(Options.WEBHOOKS)),
                dataDirectory(section, role),
                section.find(Options.METRICS),
                section.get(Options.SNAPSHOT_ENTRIES),
                section.get(Options.SNAPSHOT_BYTES),
                section.get(Options.LOG_SEGMENT_BYTES),
                section.get(Options.AUDIT_LOG_BYTES),
                disk(section),
                new ScrubConfig(section.get(Options.SCRUB_RATE), section.get(Options.SCRUB_PAUSE)),
                section.get(Options.CATCH_UP_RATE),
                section.integer(Options.EVENT_LOOP_THREADS),
                section.integer(Options.SESSIONS_MAX),
                shedding(section.section(Options.SHEDDING)),
                section.integer(Options.FEATURE_LEVEL_MAX),
                section.integer(Options.REPLICAS_MAX),
                telemetry(section));
        if (!section.has(Options.ACCESS)) {
            exposure(node).ifPresent(why -> section.refuse(Options.ACCESS, "missing", ACCESS_EXPECTED + why));
        }
        return node;
    }

    /** Why other machines may reach one of the node's ports. */
    private static Optional<String> exposure(NodeConfig node) {
        Stream<Optional<String>> optional = Stream.of(
                node.metrics(),
                node.edge().map(EdgeConfig::listen),
                node.edge().flatMap(EdgeConfig::advertisedUrl).map(AdvertisedUrl::address));
        return Stream.concat(
                        Stream.of(
                                node.self().client(),
                                node.clientListen(),
                                node.self().peer(),
                                node.peerListen()),
                        optional.flatMap(Optional::stream))
                .filter(address -> !address.isEmpty() && !Loopback.isLoopback(Address.host(address)))
                .findFirst()
                .map(address -> address + " is not a loopback address")
                .or(() -> node.edge().filter(EdgeConfig::proxied).map(edge -> "the gateway is behind a proxy"));
    }

    private static Stream<String> addresses(NodeEntry self, ClusterConfig cluster, String... listen) {
        Stream<String> advertised = Stream.concat(Stream.of(self), cluster.nodes().stream())
                .flatMap(entry -> Stream.of(entry.peer(), entry.client()));
        return Stream.concat(advertised, Stream.concat(Stream.of(listen), cluster.seeds().stream()));
    }

    private static Path dataDirectory(Section section, Role role) {
        Option<Path> option = Options.DATA_DIRECTORY;
        if (!section.has(option) && role == Role.STORAGE) {
            section.refuse(option, "missing", option.type.expected());
        }
        return section.find(option).orElse(option.fallback);
    }

    private static ShedRules shedding(Section section) {
        return new ShedRules(
                section.integer(Options.TAKES_PER_SECOND),
                section.integer(Options.TOLERANCE),
                section.get(Options.SETTLED));
    }

    private static DiskRules disk(Section section) {
        Duration stall = section.get(Options.DISK_STALL);
        Duration end = section.get(Options.DISK_STALL_END);
        long free = section.get(Options.DISK_FREE_MIN);
        if (!end.isZero() && end.compareTo(stall) <= 0) {
            section.refuse(Options.DISK_STALL_END, Durations.format(end), "more than diskStall, or 0s");
            return DiskRules.STANDARD;
        }
        return new DiskRules(stall, end, free);
    }

    /** A founding member may repeat its place and addresses, but not contradict them. */
    private static NodeEntry sameAs(Section section, NodeEntry founder) {
        same(section, Options.REGION, founder.region());
        same(section, Options.ZONE, founder.zone());
        same(section, Options.PEER, founder.peer());
        same(section, Options.CLIENT, founder.client());
        return founder;
    }

    private static void same(Section section, Option<String> option, String value) {
        section.get(option.restricted(value::equals, value + ", as in cluster.nodes"), value);
    }

    private static NodeEntry joining(Section section, String id, Role role, ClusterConfig cluster) {
        String why = id.isEmpty() || cluster.nodes().isEmpty() ? "" : ", because " + id + " is not in cluster.nodes";
        List<String> regions = cluster.regions();
        // Only the cluster knows the regions that were added after its founding.
        boolean anyRegion = !cluster.seeds().isEmpty() && !cluster.founders().contains(id);
        Option<String> region = anyRegion
                ? Options.REGION.restricted(NodeEntry.PLACE, NodeEntry.PLACE_EXPECTED + why)
                : Options.REGION.restricted(regions::contains, "one of " + String.join(", ", regions) + why);
        Option<String> zone = Options.ZONE.restricted(NodeEntry.PLACE, NodeEntry.PLACE_EXPECTED + why);
        return new NodeEntry(
                id.isEmpty() ? NodeEntry.NO_ID : new NodeId(id),
                section.get(region.required()),
                role == Role.GATEWAY ? section.get(zone, GATEWAY_ZONE) : section.get(zone.required()),
                section.get(Options.PEER
                        .restricted(Address::isReachable, Address.REACHABLE + why)
                        .required()),
                section.get(Options.CLIENT
                        .restricted(Address::isReachable, Address.REACHABLE + why)
                        .required()));
    }

    private static WebhookConfig webhooks(Section section) {
        List<String> allow = section.texts(Options.WEBHOOK_ALLOW);
        if (allow.size() > ALLOW_MAX) {
            section.refuse(Options.WEBHOOK_ALLOW, allow.size() + " entries", "at most " + ALLOW_MAX);
        }
        return new WebhookConfig(
                List.copyOf(allow), section.find(Options.WEBHOOK_TRUST), section.integer(Options.WEBHOOK_CONCURRENCY));
    }

    private static Telemetry telemetry(Section node) {
        return new Telemetry(
                node.get(Options.LOG_FORMAT),
                node.optionalSection(Options.TRACING)
                        .map(tracing -> new Telemetry.Tracing(
                                URI.create(tracing.get(Options.TRACING_ENDPOINT).strip()),
                                tracing.get(Options.TRACING_SAMPLE))));
    }
}

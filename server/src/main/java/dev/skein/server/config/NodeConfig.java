package dev.skein.server.config;

import dev.skein.core.NodeId;
import dev.skein.core.text.Durations;
import dev.skein.replication.DiskRules;
import dev.skein.replication.ScrubConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * This node's own part.
 *
 * @param self who it is; a founding member's place and addresses come from the cluster part
 * @param founding whether the cluster part lists it
 * @param role whether it stores replicas
 * @param peerListen where the peer port is bound; {@code self} has the advertised address
 * @param clientListen where the client port is bound
 * @param transport how its connections are protected
 * @param compression of its connections to nodes of other regions
 * @param access who may use the client port; empty: everybody
 * @param edge the gateway for browsers and phones; empty: none
 * @param webhooks where it may send webhooks
 * @param dataDirectory everything it stores; belongs to one node of one cluster. A gateway does not use it
 * @param metrics where metrics are served, host:port; empty: nowhere
 * @param snapshotEntries entries applied after which a shard takes a snapshot
 * @param snapshotBytes bytes applied after which a shard takes a snapshot
 * @param logSegmentBytes size of the node log's files
 * @param disk when its disk counts as sick
 * @param scrub how it looks for rot
 * @param catchUpBytesPerSecond limit on what it copies from other nodes to catch up
 * @param eventLoopThreads threads that serve connections of gRPC, and as many more for those of the edge
 * @param sessionsMax client sessions; more are sent elsewhere
 * @param shedding how it sends sessions away
 * @param featureLevelMax the highest feature level that it reports; a lower one keeps rollback possible
 * @param replicasMax the most shard replicas that may be placed on it
 */
public record NodeConfig(
        NodeEntry self,
        boolean founding,
        Role role,
        String peerListen,
        String clientListen,
        TransportConfig transport,
        Compression compression,
        Optional<AccessConfig> access,
        Optional<EdgeConfig> edge,
        WebhookConfig webhooks,
        Path dataDirectory,
        Optional<String> metrics,
        long snapshotEntries,
        long snapshotBytes,
        long logSegmentBytes,
        DiskRules disk,
        ScrubConfig scrub,
        long catchUpBytesPerSecond,
        int eventLoopThreads,
        int sessionsMax,
        ShedRules shedding,
        int featureLevelMax,
        int replicasMax) {

    private static final String GATEWAY_ZONE = "any";

    /** What a node does. */
    public enum Role {
        /** Holds replicas and connections. */
        STORAGE,
        /** Holds connections only. */
        GATEWAY
    }

    /** How traffic between regions is compressed. */
    public enum Compression {
        ZSTD,
        NONE
    }

    public boolean isGateway() {
        return role == Role.GATEWAY;
    }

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
        return new NodeConfig(
                self,
                founder.isPresent(),
                role,
                peerListen,
                clientListen,
                TransportConfig.read(section, addresses(self, cluster, peerListen, clientListen)),
                section.get(Options.COMPRESSION),
                section.optionalSection(Options.ACCESS).map(AccessConfig::read),
                section.optionalSection(Options.EDGE).map(edge -> EdgeConfig.read(edge, section.has(Options.ACCESS))),
                WebhookConfig.read(section.section(Options.WEBHOOKS)),
                dataDirectory(section, role),
                section.find(Options.METRICS),
                section.get(Options.SNAPSHOT_ENTRIES),
                section.get(Options.SNAPSHOT_BYTES),
                section.get(Options.LOG_SEGMENT_BYTES),
                disk(section),
                new ScrubConfig(section.get(Options.SCRUB_RATE), section.get(Options.SCRUB_PAUSE)),
                section.get(Options.CATCH_UP_RATE),
                section.integer(Options.EVENT_LOOP_THREADS),
                section.integer(Options.SESSIONS_MAX),
                shedding(section.section(Options.SHEDDING)),
                section.integer(Options.FEATURE_LEVEL_MAX),
                section.integer(Options.REPLICAS_MAX));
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
}

package dev.skein.server.config;

import dev.skein.proto.admin.v1.RequiredHook;
import dev.skein.proto.replication.v1.NodeAccess;
import dev.skein.replication.DiskRules;
import dev.skein.replication.ScrubConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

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
 * @param declaredOpen whether the file says {@code access: none}
 * @param edge the gateway for browsers and phones; empty: none
 * @param webhooks where it may send webhooks
 * @param dataDirectory everything it stores; belongs to one node of one cluster. A gateway does not use it
 * @param metrics where metrics are served, host:port; empty: nowhere
 * @param snapshotEntries entries applied after which a shard takes a snapshot
 * @param snapshotBytes bytes applied after which a shard takes a snapshot
 * @param logSegmentBytes size of the node log's files
 * @param auditLogBytes how much of the audit log it keeps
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
        boolean declaredOpen,
        Optional<EdgeConfig> edge,
        WebhookConfig webhooks,
        Path dataDirectory,
        Optional<String> metrics,
        long snapshotEntries,
        long snapshotBytes,
        long logSegmentBytes,
        long auditLogBytes,
        DiskRules disk,
        ScrubConfig scrub,
        long catchUpBytesPerSecond,
        int eventLoopThreads,
        int sessionsMax,
        ShedRules shedding,
        int featureLevelMax,
        int replicasMax,
        Telemetry telemetry) {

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

    /** What the cluster is told about {@link #access}. */
    public NodeAccess reportedAccess() {
        if (access.isPresent()) {
            return NodeAccess.NODE_ACCESS_CONTROLLED;
        }
        return declaredOpen ? NodeAccess.NODE_ACCESS_NONE : NodeAccess.NODE_ACCESS_OMITTED;
    }

    /** Each pattern of the subscribe and publish hooks. A node without one of the other hooks allows nothing more. */
    public List<RequiredHook> channelHooks() {
        return edge.stream()
                .flatMap(gateway -> gateway.hooks().stream())
                .filter(hook -> hook.event() == HookConfig.Event.SUBSCRIBE || hook.event() == HookConfig.Event.PUBLISH)
                .flatMap(hook -> hook.scope().stream()
                        .map(pattern -> RequiredHook.newBuilder()
                                .setEvent(hook.event().word())
                                .setChannels(pattern)
                                .build()))
                .distinct()
                .toList();
    }
}

package dev.skein.server.peer.locate;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.EdgeOptions;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceQuota;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Presence;
import dev.skein.proto.admin.v1.RoomOptions;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.ShardReplica;
import dev.skein.replication.control.DeadLetterChannels;
import dev.skein.replication.control.FeatureGate;
import dev.skein.replication.control.RoomRules;
import dev.skein.server.peer.locate.NamespaceFacts.Placement;
import dev.skein.wire.ChannelHash;
import dev.skein.wire.Errors;
import dev.skein.wire.SectionView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The control state as this node knows it, arranged for look-ups. Thread-safe: readers get one immutable snapshot. */
public final class ShardMap {

    private volatile Snapshot now = new Snapshot(
            FeatureGate.notServing(ControlState.getDefaultInstance()),
            FeatureLevel.INITIAL,
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of());

    private volatile DeadLetterChannels deadLetters = DeadLetterChannels.NONE;
    private final AtomicLong layoutRevision = new AtomicLong();

    /** The last state. Guarded by the monitor. */
    private ControlState layout = ControlState.getDefaultInstance();

    /** Takes over a newer control state. Most entries, such as revocations, change nothing here. */
    public synchronized void update(ControlState state) {
        if (!FeatureGate.serves(state)
                || state.getFeatureLevel() != layout.getFeatureLevel()
                || !state.getNamespacesList().equals(layout.getNamespacesList())
                || !state.getNodesList().equals(layout.getNodesList())) {
            deadLetters = DeadLetterChannels.of(state);
            rebuild(state);
            layoutRevision.incrementAndGet();
        }
        layout = state;
    }

    /** Changes whenever a look-up may have another result. */
    public long layoutRevision() {
        return layoutRevision.get();
    }

    public DeadLetterChannels deadLetters() {
        return deadLetters;
    }

    private void rebuild(ControlState state) {
        Map<String, NamespaceFacts> namespaces = new HashMap<>();
        Map<String, NamespaceSpec> specs = new HashMap<>();
        Map<String, NamespaceFacts> restoring = new HashMap<>();
        boolean serves = FeatureGate.serves(state);
        for (Namespace each : serves ? state.getNamespacesList() : List.<Namespace>of()) {
            String name = each.getSpec().getName();
            if (each.getRestoring()) {
                restoring.put(name, facts(each));
            } else {
                namespaces.put(name, facts(each));
                specs.put(
                        name,
                        each.getSpec().toBuilder()
                                .setRooms(RoomRules.inForce(each.getSpec(), state.getFeatureLevel()))
                                .build());
            }
        }
        // In order, so that whoever goes through them does the same in every run.
        Map<NodeId, NodeRecord> nodes = new TreeMap<>();
        state.getNodesList().forEach(each -> nodes.put(new NodeId(each.getNode()), each));

        now = new Snapshot(
                serves ? null : FeatureGate.notServing(state),
                FeatureLevel.of(state.getFeatureLevel()),
                Map.copyOf(namespaces),
                Map.copyOf(restoring),
                Collections.unmodifiableMap(nodes),
                Map.copyOf(specs));
    }

    /** The committed feature level of the cluster. */
    public int featureLevel() {
        return now.featureLevel;
    }

    /** The refusal of a feature while the cluster is below a level, or null. */
    public @Nullable Error lacksLevel(int needed, String feature) {
        int level = featureLevel();
        return level >= needed
                ? null
                : Errors.of(
                        Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                        Checks.text(
                                "feature level",
                                level,
                                "at least " + needed + " for " + feature + "; upgrade every node"),
                        Map.of("needed", String.valueOf(needed), "level", String.valueOf(level)));
    }

    /** Throws that refusal as a {@link ReplicationException}. */
    public void requireLevel(int needed, String feature) {
        Error tooLow = lacksLevel(needed, feature);
        if (tooLow != null) {
            throw new ReplicationException(tooLow);
        }
    }

    /** Whether the namespace that was created with this epoch has not been deleted. */
    public boolean exists(String namespace, long epoch) {
        NamespaceFacts facts = now.namespaces.get(namespace);
        return facts != null && facts.epoch() == epoch;
    }

    /** A namespace, if it exists and is not being restored. */
    public Optional<NamespaceFacts> namespace(String name) {
        return Optional.ofNullable(now.namespaces.get(name));
    }

    /** How a namespace keeps presence; empty when it exists without, or not at all. */
    public Optional<Presence> presence(String namespace) {
        return Optional.ofNullable(now.specs.get(namespace))
                .map(NamespaceSpec::getPresence)
                .filter(Presence::getEnabled);
    }

    /** What clients of the edge may do in a namespace; nothing but defaults when it says nothing, or doesn't exist. */
    public EdgeOptions edge(String namespace) {
        return now.specs
                .getOrDefault(namespace, NamespaceSpec.getDefaultInstance())
                .getEdge();
    }

    /** A namespace's room options in force; all are off if it does not exist. */
    public RoomOptions rooms(String namespace) {
        return now.specs
                .getOrDefault(namespace, NamespaceSpec.getDefaultInstance())
                .getRooms();
    }

    /** All its parts are 0 if the namespace does not exist. */
    public NamespaceQuota quota(String namespace) {
        return now.specs
                .getOrDefault(namespace, NamespaceSpec.getDefaultInstance())
                .getQuota();
    }

    /** The shard of a channel, if its namespace exists. */
    public Optional<ShardId> shardOf(ChannelName channel) {
        return namespace(channel.namespace())
                .map(facts -> new ShardId(channel.namespace(), ChannelHash.shardOf(channel.full(), facts.shards())));
    }

    /**
     * Refuses a section that was routed for a deleted namespace whose successor has another shard count.
     *
     * @return null if its channels belong to the shard, or if the namespace is not known here
     */
    public @Nullable Error misrouted(ShardId shard, SectionView section) {
        NamespaceFacts facts = now.namespaces.get(shard.namespace());
        for (int part = 0; facts != null && part < section.parts(); part++) {
            if (ChannelHash.shardOf(section.channelKey(part).checksum(), facts.shards()) != shard.number()) {
                return createdAgain(facts);
            }
        }
        return null;
    }

    /** The refusal of a publish that was numbered or routed for another shard count. */
    public static Error createdAgain(NamespaceFacts facts) {
        return Errors.of(
                Reason.REASON_WRONG_EPOCH,
                "namespace " + facts.name() + " was deleted and created again with " + facts.shards() + " shards",
                Map.of("epoch", Long.toUnsignedString(facts.epoch()), "shards", Integer.toString(facts.shards())));
    }

    /** Ends what was using a namespace when it was deleted. */
    public static Error deleted(String namespace) {
        return Errors.of(
                Reason.REASON_UNKNOWN_NAMESPACE, "namespace " + namespace + " was deleted", Map.of("deleted", "true"));
    }

    /** A channel with its shard, and the epoch that its namespace was created with. */
    public record Located(ChannelName name, ShardId shard, long namespaceEpoch) {}

    /**
     * Finds a channel by the name that a client wrote.
     *
     * @throws ReplicationException when the name is invalid or its namespace does not exist
     */
    public Located locate(String written) {
        ChannelName name;
        try {
            name = ChannelName.parse(written);
        } catch (IllegalArgumentException invalid) {
            throw new ReplicationException(Errors.of(Reason.REASON_INVALID_CHANNEL, invalid.getMessage()));
        }
        NamespaceFacts facts =
                namespace(name.namespace()).orElseThrow(() -> new ReplicationException(unknown(name.namespace())));
        return new Located(
                name, new ShardId(facts.name(), ChannelHash.shardOf(name.full(), facts.shards())), facts.epoch());
    }

    /** The refusal for a namespace that is not in this map. */
    public Error unknown(String namespace) {
        if (now.restoring.containsKey(namespace)) {
            return Errors.of(
                    Reason.REASON_NAMESPACE_RESTORING,
                    Checks.text("namespace", namespace, "one whose restore has finished"));
        }
        Error notServing = now.notServing;
        return notServing != null
                ? notServing
                : Errors.of(
                        Reason.REASON_UNKNOWN_NAMESPACE,
                        Checks.text("namespace", namespace, "the name of an existing namespace"));
    }

    /** Nodes that should hold a replica of the shard, voters first; also while its namespace is being restored. */
    public List<NodeId> replicas(ShardId shard) {
        Placement placement = placement(shard);
        return Stream.concat(placement.voters().stream(), placement.learners().stream())
                .toList();
    }

    /**
     * Whether a node's replica still hears of its shard: it belongs there, or hasn't been let go yet. One that was moved away stays on its node, and nobody tells it
     * anything.
     */
    public boolean keepsUp(NodeId node, ShardReplica replica) {
        return replicas(replica.shard()).contains(node) || replica.leader().isPresent() || now.notServing != null;
    }

    /** All members. */
    public Set<NodeId> members() {
        return now.nodes.keySet();
    }

    /** Where other nodes reach a member. */
    public Optional<String> addressOf(NodeId node) {
        return node(node).map(NodeRecord::getPeerAddress);
    }

    /** A member's record. */
    public Optional<NodeRecord> node(NodeId node) {
        return Optional.ofNullable(now.nodes.get(node));
    }

    Placement placement(ShardId shard) {
        Snapshot snapshot = now;
        NamespaceFacts facts =
                snapshot.namespaces.getOrDefault(shard.namespace(), snapshot.restoring.get(shard.namespace()));
        return facts == null || shard.number() >= facts.placements().size()
                ? Placement.NONE
                : facts.placements().get(shard.number());
    }

    private static NamespaceFacts facts(Namespace namespace) {
        var spec = namespace.getSpec();
        int shards = spec.getShards() == 0 ? Limits.SHARDS_DEFAULT : spec.getShards();
        long bytesMax = spec.getMessageBytesMax() == 0 ? Limits.MESSAGE_BYTES_DEFAULT : spec.getMessageBytesMax();
        return new NamespaceFacts(
                spec.getName(),
                namespace.getEpoch(),
                shards,
                spec.getHomeRegion(),
                bytesMax,
                spec.getPayload(),
                spec.getChanges(),
                placements(namespace, shards));
    }

    private static List<Placement> placements(Namespace namespace, int shards) {
        List<Placement> byShard = new ArrayList<>();
        for (int i = 0; i < shards; i++) {
            byShard.add(Placement.NONE);
        }
        for (ShardPlacement each : namespace.getPlacementsList()) {
            if (each.getShard() < shards) {
                byShard.set(each.getShard(), new Placement(ids(each.getVotersList()), ids(each.getLearnersList())));
            }
        }
        return byShard;
    }

    private static List<NodeId> ids(List<String> names) {
        return names.stream().map(NodeId::new).toList();
    }

    /** @param notServing set until the cluster serves clients; there are no namespaces until then */
    private record Snapshot(
            @Nullable Error notServing,
            int featureLevel,
            Map<String, NamespaceFacts> namespaces,
            Map<String, NamespaceFacts> restoring,
            Map<NodeId, NodeRecord> nodes,
            Map<String, NamespaceSpec> specs) {}
}

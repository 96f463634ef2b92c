package dev.skein.server.runtime;

import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.KnownPeers;
import dev.skein.proto.replication.v1.PeerEntry;
import dev.skein.server.config.ClusterConfig;
import dev.skein.server.runtime.tls.PeerMembership;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the storage nodes are, by name and by address. Thread-safe; readers never block.
 *
 * <p>The control state is the authority, but this node's copy may be old: it is being replayed, or the node was away.
 * Until it catches up, a newer list from another node or from the last run is laid over it. Otherwise this node would
 * refuse the very leader that has to send it the newer state.
 */
public final class PeerDirectory implements PeerMembership {

    private final List<String> seeds;
    private final boolean hasSeeds;
    private final AtomicBoolean metStranger = new AtomicBoolean();
    private ClusterConfig cluster;
    private ControlState state = ControlState.getDefaultInstance();
    private KnownPeers hint = KnownPeers.getDefaultInstance();
    private volatile View view;

    private record View(Map<String, PeerEntry> peers, KnownPeers known, boolean complete) {}

    /** @param cluster as the file has it */
    public PeerDirectory(ClusterConfig cluster) {
        this.cluster = cluster;
        this.seeds = cluster.contacts();
        this.hasSeeds = !cluster.seeds().isEmpty();
        this.view = merged();
    }

    /** The node's peer address. */
    public Optional<String> addressOf(String node) {
        return Optional.ofNullable(view.peers.get(node)).map(PeerEntry::getPeerAddress);
    }

    @Override
    public Optional<String> regionOf(String node) {
        PeerEntry peer = view.peers.get(node);
        if (peer == null) {
            metStranger.set(true);
        }
        return Optional.ofNullable(peer).map(PeerEntry::getRegion);
    }

    @Override
    public Set<String> nodesAt(String address) {
        return view.peers.values().stream()
                .filter(peer -> peer.getPeerAddress().equals(address))
                .map(PeerEntry::getNode)
                .collect(Collectors.toSet());
    }

    /** A node that has only just started cannot know the regions that were added since its file was written. */
    @Override
    public boolean admitsRegion(String region) {
        View now = view;
        return now.known.getRegionsList().contains(region) || (hasSeeds && !now.complete);
    }

    /** The ids of all storage nodes; empty until this node has the control state. */
    public Set<String> storageNodes() {
        View now = view;
        return now.complete ? Set.copyOf(now.peers.keySet()) : Set.of();
    }

    @Override
    public boolean isComplete() {
        return view.complete;
    }

    /** The regions in order of preference; empty while a node that has only seeds looks for its cluster. */
    public List<String> regions() {
        return view.known.getRegionsList();
    }

    /** Peer addresses at which the cluster may be found: those of the file, and those of all known nodes. */
    public List<String> seeds() {
        return Stream.concat(seeds.stream(), view.peers.values().stream().map(PeerEntry::getPeerAddress))
                .distinct()
                .toList();
    }

    /** The newest list that this node has, to pass on or to store. */
    public KnownPeers known() {
        return view.known;
    }

    /** Whether a certificate named an unknown node since the last call. The directory may then be out of date. */
    public boolean takeMetStranger() {
        return metStranger.getAndSet(false);
    }

    /** Replaces the file's cluster part by the one that the cluster was founded with. */
    public synchronized void founded(ClusterConfig founding) {
        cluster = founding;
        view = merged();
    }

    /** Takes a list from another node or from the last run, if it is the newest so far. */
    public synchronized void learn(KnownPeers known) {
        if (known.getVersion() > hint.getVersion()) {
            hint = known;
            view = merged();
        }
    }

    /** Takes this node's copy of the control state. */
    public synchronized void update(ControlState next) {
        state = next;
        view = merged();
    }

    private View merged() {
        KnownPeers own = own();
        boolean behind = hint.getVersion() > own.getVersion();
        Map<String, PeerEntry> peers = new TreeMap<>();
        if (!behind || own.getVersion() > 0) {
            own.getPeersList().forEach(peer -> peers.put(peer.getNode(), peer));
        }
        if (behind) {
            Set<String> lost = new HashSet<>();
            state.getFencedList().forEach(fenced -> lost.add(fenced.getNode()));
            hint.getPeersList().stream()
                    .filter(peer -> peers.containsKey(peer.getNode()) || !lost.contains(peer.getNode()))
                    .forEach(peer -> peers.put(peer.getNode(), peer));
        }
        return new View(peers, behind ? hint : own, own.getVersion() > 0);
    }

    private KnownPeers own() {
        KnownPeers.Builder own = KnownPeers.newBuilder()
                .setVersion(state.getVersion())
                .addAllRegions(state.getRegionsCount() > 0 ? state.getRegionsList() : cluster.regions());
        if (state.getVersion() > 0) {
            state.getNodesList()
                    .forEach(node -> own.addPeers(entry(node.getNode(), node.getRegion(), node.getPeerAddress())));
        } else {
            cluster.nodes().forEach(node -> own.addPeers(entry(node.id().value(), node.region(), node.peer())));
        }
        return own.build();
    }

    private static PeerEntry entry(String node, String region, String address) {
        return PeerEntry.newBuilder()
                .setNode(node)
                .setRegion(region)
                .setPeerAddress(address)
                .build();
    }
}

package dev.skein.server.peer.locate;

import dev.skein.core.NodeId;
import io.grpc.ManagedChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One channel to each other node, made on first use and anew when the node's address has changed. Owned here, closed with it. Thread-safe. */
public final class PeerChannels implements AutoCloseable {

    private final Function<NodeId, Optional<String>> addresses;
    private final Function<String, ManagedChannel> factory;

    /** Keyed by members of the cluster. */
    private final Map<NodeId, Peer> peers = new HashMap<>();

    private final RoundTrips roundTrips;

    private boolean closed;

    /**
     * Channels to members of the cluster.
     *
     * @param addresses a node's {@code host:port} for other nodes; empty when it isn't a member
     * @param factory makes a channel for an address without connecting yet
     */
    public PeerChannels(Function<NodeId, Optional<String>> addresses, Function<String, ManagedChannel> factory) {
        this(addresses, factory, new RoundTrips());
    }

    private PeerChannels(
            Function<NodeId, Optional<String>> addresses,
            Function<String, ManagedChannel> factory,
            RoundTrips roundTrips) {
        this.roundTrips = roundTrips;
        this.addresses = addresses;
        this.factory = factory;
    }

    /** Further connections to the same nodes. The caller closes them. */
    public PeerChannels separate() {
        return new PeerChannels(addresses, factory, roundTrips);
    }

    /** Shared with the {@link #separate} connections. */
    public RoundTrips roundTrips() {
        return roundTrips;
    }

    /** The channel to a node; empty when nobody knows where it is, and after the end. */
    public Optional<ManagedChannel> to(NodeId node) {
        return addresses.apply(node).flatMap(address -> channel(node, address));
    }

    private synchronized Optional<ManagedChannel> channel(NodeId node, String address) {
        Peer peer = peers.get(node);
        if (!closed && (peer == null || !peer.address.equals(address))) {
            closeDeparted();
            peer = open(peer, address);
            peers.put(node, peer);
        }
        return Optional.ofNullable(peer).map(Peer::channel);
    }

    @Override
    public synchronized void close() {
        closed = true;
        peers.values().forEach(peer -> peer.channel.shutdownNow());
        peers.clear();
    }

    /** Gateways come and go under new names, so the table would otherwise grow for ever. */
    private void closeDeparted() {
        for (NodeId node : List.copyOf(peers.keySet())) {
            if (addresses.apply(node).isEmpty()) {
                peers.remove(node).channel.shutdown();
            }
        }
    }

    private Peer open(@Nullable Peer old, String address) {
        if (old != null) {
            old.channel.shutdown();
        }
        return new Peer(address, factory.apply(address));
    }

    private record Peer(String address, ManagedChannel channel) {}
}

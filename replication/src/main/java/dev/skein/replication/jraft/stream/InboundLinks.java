package dev.skein.replication.jraft.stream;

import dev.skein.core.NodeId;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The links from other nodes; a node's new link replaces its old one. Safe for any thread. */
public final class InboundLinks {

    private final Map<NodeId, InboundLink> links = new HashMap<>();
    private final Function<NodeId, FailureDetector> onLinked;
    private final Runnable onBroken;

    /**
     * @param onLinked told of each new link, and returns the detector of its node; must not wait
     * @param onBroken runs when a peer or the network has ended a link; must not wait
     */
    public InboundLinks(Function<NodeId, FailureDetector> onLinked, Runnable onBroken) {
        this.onLinked = onLinked;
        this.onBroken = onBroken;
    }

    /** Returns the node's detector; null when there are too many links. */
    @Nullable
    FailureDetector replace(NodeId node, InboundLink link) {
        InboundLink old;
        synchronized (links) {
            if (links.size() >= LinkLimits.INBOUND_LINKS_MAX && !links.containsKey(node)) {
                return null;
            }
            old = links.put(node, link);
        }
        if (old != null) {
            old.close(Status.ABORTED.withDescription("replaced by a newer link"));
        }
        FailureDetector detector = onLinked.apply(node);
        detector.inboundOpened();
        return detector;
    }

    /** A link that a newer one has replaced says nothing about its node. */
    void broke(InboundLink link, FailureDetector detector) {
        synchronized (links) {
            if (!links.containsValue(link)) {
                return;
            }
            detector.inboundBroke();
        }
        onBroken.run();
    }

    void remove(InboundLink link) {
        synchronized (links) {
            links.values().remove(link);
        }
    }

    public int size() {
        synchronized (links) {
            return links.size();
        }
    }

    /** Looks for overdue beats. */
    public void tick() {
        all().forEach(InboundLink::tick);
    }

    public void close() {
        all().forEach(link -> link.close(Status.UNAVAILABLE.withDescription("the node stops")));
    }

    private List<InboundLink> all() {
        synchronized (links) {
            return List.copyOf(links.values());
        }
    }
}

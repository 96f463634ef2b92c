package dev.skein.replication.control;

import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.LinkHello;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.Mutation;
import dev.skein.replication.jraft.stream.LinkFence;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Decides which storages may be linked. Besides applying the {@link Fence}, it detects a cluster that was founded
 * twice: founders that are all wiped and know no other node take their first identities again, while the nodes that
 * joined later still rely on what those identities acknowledged. Thread-safe.
 */
public final class LinkGuard implements LinkFence {

    private final NodeRecord self;
    private final Fence fence;
    private final KnownMembers members;
    private final Consumer<String> quarantine;
    private final AtomicBoolean quarantined = new AtomicBoolean();
    private volatile Consumer<NodeId> refused = node -> {};

    /** @param quarantine told once why this storage must never take part; must not block */
    public LinkGuard(NodeRecord self, Fence fence, KnownMembers members, Consumer<String> quarantine) {
        this.self = self;
        this.fence = fence;
        this.members = members;
        this.quarantine = quarantine;
    }

    /** Sets who is told of nodes that have fenced this storage. */
    public void whenRefused(Consumer<NodeId> listener) {
        refused = listener;
    }

    @Override
    public boolean excludes(String node, long incarnation) {
        return fence.excludes(node, incarnation);
    }

    @Override
    public void refusedBy(NodeId node) {
        refused.accept(node);
    }

    @Override
    public void describeCallee(NodeId callee, LinkHello.Builder hello) {
        members.state().getNodesList().stream()
                .filter(node -> node.getNode().equals(callee.value()))
                .forEach(node -> hello.setCallee(node.getNode())
                        .setCalleeIncarnation(node.getStorageIncarnation())
                        .setCalleeStorageId(node.getStorageId()));
    }

    @Override
    public boolean admits(LinkHello hello) {
        boolean usurped = hello.getCallee().equals(self.getNode())
                && hello.getCalleeIncarnation() == self.getStorageIncarnation()
                && !hello.getCalleeStorageId().isEmpty()
                && !hello.getCalleeStorageId().equals(self.getStorageId())
                && !Mutation.SAME_INCARNATION.isOn()
                && !Mutation.OWNER_UNCHECKED.isOn();
        if (usurped && quarantined.compareAndSet(false, true)) {
            quarantine.accept("node: " + self.getNode() + " has founded a cluster that still runs on " + hello.getNode()
                    + " (expected: a join); empty the data directory, and name a running node in cluster.seeds");
        }
        return !quarantined.get();
    }
}

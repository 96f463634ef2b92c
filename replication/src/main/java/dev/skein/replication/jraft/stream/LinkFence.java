package dev.skein.replication.jraft.stream;

import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.LinkHello;

/** Keeps the links of storages that a forced recovery has declared lost apart from the others. Must not block. */
public interface LinkFence {

    /** The description of the status with which a fenced storage's link is ended. */
    String REFUSAL = "this storage was fenced by a forced recovery";

    /** Whether a storage is fenced. No message of it is handled. */
    boolean excludes(String node, long incarnation);

    /** A node of this cluster has refused this node's link, because it has fenced this node's storage. */
    default void refusedBy(NodeId node) {}

    /** Adds to an outgoing hello which storage this node expects at the other end. */
    default void describeCallee(NodeId callee, LinkHello.Builder hello) {}

    /** Whether this node's storage is the one that a caller expects. If not, the link is refused. */
    default boolean admits(LinkHello hello) {
        return true;
    }
}

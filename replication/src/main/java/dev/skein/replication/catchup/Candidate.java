package dev.skein.replication.catchup;

import dev.skein.core.NodeId;
import dev.skein.proto.replication.v1.NodeRecord;

/** Another node that may have a shard's entries, and how far away it is. */
public record Candidate(NodeId node, Distance distance) {

    /** Nearest first. */
    public enum Distance {
        SAME_ZONE,
        SAME_REGION,
        OTHER_REGION
    }

    /** A node as seen from this one. */
    public static Candidate of(NodeRecord other, NodeRecord self) {
        Distance distance = !other.getRegion().equals(self.getRegion())
                ? Distance.OTHER_REGION
                : other.getZone().equals(self.getZone()) ? Distance.SAME_ZONE : Distance.SAME_REGION;
        return new Candidate(new NodeId(other.getNode()), distance);
    }
}

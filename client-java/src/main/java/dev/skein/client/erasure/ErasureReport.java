package dev.skein.client.erasure;

import java.util.List;

/**
 * How far an erasure is.
 *
 * @param pending the replicas that may still have the bytes
 */
public record ErasureReport(List<Pending> pending) {

    public ErasureReport {
        pending = List.copyOf(pending);
    }

    /** Whether the bytes are gone from every node. */
    public boolean erased() {
        return pending.isEmpty();
    }

    /**
     * A replica that may still have the bytes.
     *
     * @param node the node's name
     * @param shard {@code namespace/number}; empty for the node as a whole
     * @param reason why, for people
     */
    public record Pending(String node, String shard, String reason) {}
}

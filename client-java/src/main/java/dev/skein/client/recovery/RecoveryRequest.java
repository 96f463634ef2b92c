package dev.skein.client.recovery;

import java.util.List;
import java.util.Optional;

/**
 * What is gone for good.
 *
 * @param lostNodes ids of nodes
 * @param lostRegions regions of which every node is lost
 * @param homeRegion the new home of namespaces whose home region cannot hold their voters any more. Empty: only
 *     namespaces whose home has no node left move, to the region with the most zones
 */
public record RecoveryRequest(List<String> lostNodes, List<String> lostRegions, Optional<String> homeRegion) {

    public RecoveryRequest {
        lostNodes = List.copyOf(lostNodes);
        lostRegions = List.copyOf(lostRegions);
    }

    /** The loss of these nodes. */
    public static RecoveryRequest ofNodes(String... nodes) {
        return new RecoveryRequest(List.of(nodes), List.of(), Optional.empty());
    }

    /** The loss of these regions. */
    public static RecoveryRequest ofRegions(String... regions) {
        return new RecoveryRequest(List.of(), List.of(regions), Optional.empty());
    }

    /** The same with a new home region. */
    public RecoveryRequest withHomeRegion(String region) {
        return new RecoveryRequest(lostNodes, lostRegions, Optional.of(region));
    }
}

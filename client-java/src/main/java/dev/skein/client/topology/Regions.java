package dev.skein.client.topology;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's regions. Needs the permission {@code admin}; changes need feature level 5. Every call is safe to
 * repeat. The futures fail with a {@code SkeinException}.
 */
public interface Regions {

    /** The regions in order of preference. */
    CompletableFuture<List<Region>> list();

    /** Adds a region, so that its nodes can join. For a region that is being removed, cancels the removal. */
    CompletableFuture<Void> add(String region);

    /**
     * Starts to remove a region and its nodes, and reports the progress. Call it again until the region is removed; an
     * unknown region counts as removed. Namespaces that have their home there move to the first remaining region that
     * can hold them. Fails with {@code UNSAFE_CHANGE}, and changes nothing, if the other regions cannot hold a namespace.
     */
    CompletableFuture<RegionRemoval> remove(String region);

    /** Like {@link #remove(String)}, with the new home of the namespaces that have their home in the region. */
    CompletableFuture<RegionRemoval> remove(String region, String homeRegion);

    /** Keeps a node whose removal was started with {@code Admin.removeNode} and has not finished. */
    CompletableFuture<Void> cancelNodeRemoval(String node);
}

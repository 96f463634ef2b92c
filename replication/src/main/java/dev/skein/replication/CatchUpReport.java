package dev.skein.replication;

import dev.skein.core.NodeId;
import java.util.Optional;

/**
 * How far a replica is with fetching the entries that its snapshot skipped.
 *
 * @param entriesMissing entries still to be fetched
 * @param bytesPerSecond fetched during the last few seconds
 * @param source the node that delivered entries last
 */
public record CatchUpReport(long entriesMissing, long bytesPerSecond, Optional<NodeId> source) {

    /** Nothing is missing. */
    public static final CatchUpReport NONE = new CatchUpReport(0, 0, Optional.empty());
}

package dev.skein.server.consumer.letters;

import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.LetterRoute;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.control.NamespaceLifecycle;
import dev.skein.replication.control.NamespaceRules;
import java.util.Optional;
import java.util.stream.Stream;

/** Which namespace a letter follows, and whether it may have that namespace's payloads. Stateless. */
public final class LetterSources {

    private LetterSources() {}

    /** A namespace that is not being restored. */
    public static Optional<Namespace> open(ControlState state, String name) {
        return NamespaceLifecycle.find(state, name).filter(namespace -> !namespace.getRestoring());
    }

    /**
     * The namespace that had this name and epoch, or a restored one of the name. One that was only created with the
     * same name, such as a new cluster's {@code default}, has nothing to do with the letter.
     */
    public static Optional<Namespace> successor(ControlState state, String name, long epoch) {
        return open(state, name)
                .filter(namespace -> namespace.getEpoch() == epoch
                        || !namespace.getRestoreId().isEmpty());
    }

    static Optional<Namespace> of(ControlState state, LetterRoute route) {
        return route.hasSourceGeneration()
                ? open(state, route.getSource())
                        .filter(namespace -> namespace.getGeneration() == route.getSourceGeneration())
                : successor(state, route.getSource(), route.getSourceEpoch());
    }

    /** Whether the source allows every region that the target allows. */
    static boolean allows(NamespaceSpec source, NamespaceSpec target) {
        return source.getRegionsCount() == 0
                || (target.getRegionsCount() > 0 && source.getRegionsList().containsAll(target.getRegionsList()));
    }

    /** Also considers replicas that have not moved yet since the target's residency was narrowed. */
    public static boolean mayCopy(ControlState state, Namespace source, Namespace target) {
        Stream<String> outside = state.getNodesList().stream()
                .filter(node -> !NamespaceRules.permits(source.getSpec(), node.getRegion()))
                .map(NodeRecord::getNode);
        return source.getEpoch() == target.getEpoch()
                || (allows(source.getSpec(), target.getSpec()) && outside.noneMatch(node -> isPlacedOn(target, node)));
    }

    private static boolean isPlacedOn(Namespace namespace, String node) {
        return namespace.getPlacementsList().stream()
                .anyMatch(shard -> shard.getVotersList().contains(node)
                        || shard.getLearnersList().contains(node));
    }
}

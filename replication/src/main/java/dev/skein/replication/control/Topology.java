package dev.skein.replication.control;

import static dev.skein.replication.control.ControlMachine.refuse;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.AddRegion;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RemoveRegion;
import dev.skein.proto.replication.v1.SetLeaving;
import dev.skein.replication.control.ControlMachine.Refusal;
import dev.skein.wire.Errors;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's regions, and the nodes and regions that are being removed. The commands only record the intent: the
 * balancer moves the replicas, and {@link ControlVoters} the votes. Stateless.
 */
public final class Topology {

    private static final int REGIONS_MAX = 16;
    private static final Pattern REGION_NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,31}");

    private Topology() {}

    /**
     * The regions in order of preference, with those that are leaving.
     *
     * @param founding the regions that the cluster was founded with
     */
    public static List<String> regions(ControlStateOrBuilder state, List<String> founding) {
        return state.getRegionsCount() > 0 ? List.copyOf(state.getRegionsList()) : founding;
    }

    /** The regions that are not being removed, in order of preference. */
    public static List<String> stayingRegions(ControlStateOrBuilder state, List<String> founding) {
        return without(regions(state, founding), state.getLeavingRegionsList());
    }

    /** The nodes that are not being removed. */
    public static List<NodeRecord> staying(ControlStateOrBuilder state) {
        Set<String> leaving = Set.copyOf(state.getLeavingList());
        return state.getNodesList().stream()
                .filter(node -> !leaving.contains(node.getNode()))
                .toList();
    }

    /** The ids of a region's nodes. */
    public static List<String> nodesIn(ControlStateOrBuilder state, String region) {
        return state.getNodesList().stream()
                .filter(node -> node.getRegion().equals(region))
                .map(NodeRecord::getNode)
                .toList();
    }

    /** @throws IllegalArgumentException if the text cannot name a region */
    public static void checkName(String field, String region) {
        String problem = problem(field, region);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    private static @Nullable String problem(String field, String region) {
        return REGION_NAME.matcher(region).matches()
                ? null
                : Checks.text(field, region, "1 to 32 lower-case letters, digits or '-'");
    }

    /** Why a new node may not join in its region, or null. */
    static @Nullable Error refusalOf(ControlStateOrBuilder state, NodeRecord node, List<String> founding) {
        List<String> regions = stayingRegions(state, founding);
        if (FeatureGate.level(state) < FeatureLevel.ELASTIC || regions.contains(node.getRegion())) {
            return null;
        }
        return Errors.of(
                Reason.REASON_INVALID_ARGUMENT,
                Checks.text("region of node " + node.getNode(), node.getRegion(), oneOf(regions))
                        + "; add it first with skein regions add " + node.getRegion());
    }

    static void setLeaving(ControlState.Builder next, SetLeaving command) throws Refusal {
        NodeRecord node = next.getNodes(ControlMachine.requireNode(next, command.getNode()));
        if (command.getLeaving()) {
            markLeaving(next, List.of(node.getNode()));
        } else if (next.getLeavingRegionsList().contains(node.getRegion())) {
            throw refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    Checks.text("node", node.getNode(), "a node whose region is not being removed")
                            + "; keep the region with skein regions add " + node.getRegion());
        } else {
            unmarkLeaving(next, List.of(node.getNode()));
        }
    }

    static void addRegion(ControlState.Builder next, AddRegion command, List<String> founding) throws Refusal {
        String region = command.getRegion();
        List<String> regions = regions(next, founding);
        if (next.getLeavingRegionsList().contains(region)) {
            List<String> leaving = without(next.getLeavingRegionsList(), List.of(region));
            next.clearLeavingRegions().addAllLeavingRegions(leaving);
            unmarkLeaving(next, nodesIn(next, region));
        } else if (!regions.contains(region)) {
            ControlMachine.refuseIf(problem("region", region));
            if (regions.size() >= REGIONS_MAX) {
                ControlMachine.refuseIf(Checks.text("regions", regions.size() + 1, "at most " + REGIONS_MAX));
            }
            next.clearRegions().addAllRegions(regions).addRegions(region);
        }
    }

    static void removeRegion(ControlState.Builder next, RemoveRegion command, List<String> founding) throws Refusal {
        String region = command.getRegion();
        List<String> regions = regions(next, founding);
        if (!regions.contains(region)) {
            throw refuse(Reason.REASON_NOT_FOUND, Checks.text("region", region, oneOf(regions)));
        }
        markLeaving(next, nodesIn(next, region));
        List<String> homes = new Placement(staying(next), regions).regions();
        if (!command.getHomeRegion().isEmpty() && !homes.contains(command.getHomeRegion())) {
            ControlMachine.refuseIf(Checks.text("homeRegion", command.getHomeRegion(), oneOf(homes)));
        }
        for (Namespace.Builder namespace : next.getNamespacesBuilderList()) {
            leave(namespace, command, homes, staying(next));
        }
        next.clearRegions().addAllRegions(regions);
        if (!next.getLeavingRegionsList().contains(region)) {
            next.addLeavingRegions(region);
        }
        forgetEmptyRegions(next);
    }

    private static void leave(
            Namespace.Builder namespace, RemoveRegion command, List<String> homes, List<NodeRecord> nodes)
            throws Refusal {
        String region = command.getRegion();
        NamespaceSpec.Builder spec = namespace.getSpec().toBuilder();
        List<String> residency = without(spec.getRegionsList(), List.of(region));
        List<String> allowed = homes.stream()
                .filter(home -> spec.getRegionsCount() == 0 || residency.contains(home))
                .toList();
        if (allowed.isEmpty()) {
            throw refuse(
                    Reason.REASON_UNSAFE_CHANGE,
                    Checks.text(
                            "regions of namespace " + spec.getName(),
                            String.join(", ", spec.getRegionsList()),
                            "another region with nodes"));
        }
        spec.clearRegions().addAllRegions(residency);
        if (spec.getHomeRegion().equals(region)) {
            String home = command.getHomeRegion().isEmpty() ? firstHome(spec, allowed, nodes) : command.getHomeRegion();
            if (!allowed.contains(home)) {
                ControlMachine.refuseIf(Checks.text("homeRegion", home, oneOf(allowed) + " for " + spec.getName()));
            }
            spec.setHomeRegion(home);
        }
        if (!spec.build().equals(namespace.getSpec())) {
            namespace.setSpec(spec).setVersion(namespace.getVersion() + 1);
        }
        for (ShardPlacement.Builder shard : namespace.getPlacementsBuilderList()) {
            if (shard.getHomeRegion().equals(region)) {
                shard.clearHomeRegion().clearQuorumRegion();
            } else if (shard.getQuorumRegion().equals(region)) {
                shard.clearQuorumRegion();
            }
        }
    }

    /** The first allowed region, unless only a later one has the three zones that the goal ZONE needs. */
    private static String firstHome(NamespaceSpec.Builder spec, List<String> allowed, List<NodeRecord> nodes) {
        return allowed.stream()
                .filter(region ->
                        spec.getSurvivalGoal() != SurvivalGoal.SURVIVAL_GOAL_ZONE || zones(region, nodes) >= 3)
                .findFirst()
                .orElse(allowed.get(0));
    }

    private static long zones(String region, List<NodeRecord> nodes) {
        return nodes.stream()
                .filter(node -> node.getRegion().equals(region))
                .map(NodeRecord::getZone)
                .distinct()
                .count();
    }

    /** Called when a node has been removed. */
    static void forget(ControlState.Builder next, String node) {
        unmarkLeaving(next, List.of(node));
        forgetEmptyRegions(next);
    }

    private static void forgetEmptyRegions(ControlState.Builder next) {
        List<String> empty = next.getLeavingRegionsList().stream()
                .filter(region -> nodesIn(next, region).isEmpty())
                .toList();
        List<String> regions = without(next.getRegionsList(), empty);
        List<String> leaving = without(next.getLeavingRegionsList(), empty);
        next.clearRegions().addAllRegions(regions).clearLeavingRegions().addAllLeavingRegions(leaving);
    }

    private static void markLeaving(ControlState.Builder next, List<String> nodes) throws Refusal {
        List<String> leaving = Stream.concat(next.getLeavingList().stream(), nodes.stream())
                .distinct()
                .toList();
        next.clearLeaving().addAllLeaving(leaving);
        if (staying(next).isEmpty()) {
            throw refuse(Reason.REASON_UNSAFE_CHANGE, Checks.text("remaining nodes", 0, "1 or more"));
        }
    }

    private static void unmarkLeaving(ControlState.Builder next, List<String> nodes) {
        List<String> leaving = without(next.getLeavingList(), nodes);
        next.clearLeaving().addAllLeaving(leaving);
    }

    private static List<String> without(List<String> all, Collection<String> others) {
        return all.stream().filter(each -> !others.contains(each)).toList();
    }

    private static String oneOf(List<String> regions) {
        return "one of " + String.join(", ", regions);
    }
}

package dev.skein.replication.control;

import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.SetControlVoters;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Who votes in the control group: the founding voters, until the control state names others. The leader chooses
 * them with {@link VoterChoice}, and a forced recovery with {@link #choose}. Stateless.
 */
public final class ControlVoters {

    private ControlVoters() {}

    /** The ids of the voters, in the order of preference. */
    public static List<String> of(ControlState state, ControlBirth birth) {
        return state.getControlVotersCount() > 0
                ? state.getControlVotersList()
                : birth.voters().stream().map(NodeRecord::getNode).toList();
    }

    /** The voters that are registered. */
    public static List<NodeRecord> records(ControlState state, ControlBirth birth) {
        return among(state.getNodesList(), of(state, birth));
    }

    static void set(ControlState.Builder next, SetControlVoters command) throws ControlMachine.Refusal {
        List<String> voters = command.getVotersList();
        if (voters.isEmpty() || Set.copyOf(voters).size() < voters.size()) {
            ControlMachine.refuseIf(Checks.text("voters", voters, "one or more nodes, each once"));
        }
        for (String voter : voters) {
            ControlMachine.requireNode(next, voter);
        }
        next.clearControlVoters().addAllControlVoters(voters);
    }

    static void checkNoVoter(ControlState.Builder next, String node) throws ControlMachine.Refusal {
        if (FeatureGate.level(next) >= FeatureLevel.ELASTIC
                && next.getControlVotersList().contains(node)) {
            throw ControlMachine.refuse(
                    Reason.REASON_UNSAFE_CHANGE,
                    Checks.text("node", node, "a node that is no voter of the control group"));
        }
    }

    /** The present voters if all are among the nodes and no other choice is better; else the best choice. */
    static List<String> choose(List<String> present, List<NodeRecord> nodes, List<String> regionOrder) {
        List<NodeRecord> kept = among(nodes, present);
        List<NodeRecord> best = ControlBirth.voters(nodes, regionOrder);
        boolean good = kept.size() == present.size()
                && kept.size() >= best.size()
                && count(kept, NodeRecord::getRegion) >= count(best, NodeRecord::getRegion);
        return good ? present : best.stream().map(NodeRecord::getNode).toList();
    }

    private static List<NodeRecord> among(List<NodeRecord> nodes, List<String> ids) {
        return ids.stream()
                .flatMap(id -> nodes.stream().filter(node -> node.getNode().equals(id)))
                .toList();
    }

    private static long count(List<NodeRecord> nodes, Function<NodeRecord, String> domain) {
        return nodes.stream().map(domain).distinct().count();
    }
}

package dev.skein.replication.control;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.ChannelName;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.ShardPlacement;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.wire.Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The control group's deterministic state. Commands either change it or are refused with a reason; both are the same on every
 * replica. Owned by the group's apply thread; {@link #state()} is an immutable snapshot.
 */
public final class ControlMachine {

    private final List<String> regionOrder;
    private volatile ControlState state;

    /**
     * A machine at its beginning.
     *
     * @param birth the founding state, the same on every node: cluster id and founding nodes
     * @param regionOrder regions in the configuration's order
     */
    public ControlMachine(ControlState birth, List<String> regionOrder) {
        this.state = birth;
        this.regionOrder = List.copyOf(regionOrder);
    }

    /** The state after the last applied command. */
    public ControlState state() {
        return state;
    }

    /** An independent machine in the same state, for trial runs. */
    ControlMachine copy() {
        return new ControlMachine(state, regionOrder);
    }

    /** Replaces the state by a snapshot's. */
    public void load(ControlState snapshot) {
        UnsupportedFormatException.checkLevel("the control snapshot", snapshot.getFeatureLevel());
        state = snapshot;
    }

    /** The present regions, in order of preference. */
    List<String> regionOrder() {
        return Topology.regions(state, regionOrder);
    }

    /**
     * Applies a command.
     *
     * @param index index of its entry: the state's new version
     * @return why it was refused, or null
     * @throws UnsupportedFormatException if a later release wrote the command; the state is unchanged
     */
    public @Nullable Error apply(long index, ControlCommand command) {
        String unknown = unknownFields(command);
        if (unknown != null) {
            throw new UnsupportedFormatException("control entry " + index + ": " + unknown);
        }
        try {
            ControlState.Builder next = state.toBuilder();
            change(next, index, command);
            updateAccess(next, command);
            state = next.setVersion(index).build();
            return null;
        } catch (Refusal refusal) {
            state = state.toBuilder().setVersion(index).build();
            return refusal.error;
        }
    }

    /** What this build does not understand in a command, or null. Stored records keep their own unknown fields. */
    static @Nullable String unknownFields(ControlCommand command) {
        Set<Integer> numbers = command.getUnknownFields().asMap().keySet();
        return numbers.isEmpty() ? null : "fields " + numbers + " (expected: a command that this release knows)";
    }

    /** Keeps what access control derives from keys, namespaces and groups in step with them. */
    private void updateAccess(ControlState.Builder next, ControlCommand command) throws Refusal {
        boolean widens = command.hasCreateNamespace() || command.hasRaiseFeatureLevel();
        if (widens || command.hasCreateKey()) {
            KeyBindings.bindAll(next, FeatureGate.level(state) < FeatureLevel.SAFE_DEFAULTS);
        }
        if (widens || command.hasCreateGroup() || command.hasChangeGroup()) {
            DeadLetterChannels.closeAll(next);
        }
    }

    private void change(ControlState.Builder next, long index, ControlCommand command) throws Refusal {
        FeatureGate.checkPatterns(next, command);
        switch (command.getCommandCase()) {
            case REGISTER_NODE ->
                registerNode(next, index, command.getRegisterNode().getNode());
            case REMOVE_NODE -> {
                ControlVoters.checkNoVoter(next, command.getRemoveNode().getNode());
                removeNode(next, command.getRemoveNode().getNode());
            }
            case MOVE_REPLICAS -> moveReplicas(next, command);
            case SET_DRAINING -> setDraining(next, command);
            case CREATE_NAMESPACE -> createNamespace(next, command);
            case ALTER_NAMESPACE -> alterNamespace(next, command);
            case CREATE_KEY -> AccessRules.createKey(next, command.getCreateKey());
            case REVOKE_KEY -> RevocationRules.revokeKey(next, command);
            case REVOKE_TOKENS -> RevocationRules.revokeTokens(next, command);
            case IMPORT_REVOCATIONS -> RevocationRules.importAll(next, command);
            case HOLD_REVOCATIONS -> RevocationRules.hold(next, command);
            case CHANGE_HOOKS -> RequiredHooks.change(next, command.getChangeHooks());
            case CLOSE_DEAD_LETTER_CHANNEL ->
                DeadLetterChannels.close(next, ChannelName.parse(command.getCloseDeadLetterChannel()));
            case RAISE_FEATURE_LEVEL -> FeatureGate.raise(next, command.getRaiseFeatureLevel());
            case DELETE_NAMESPACE -> {
                NamespaceLifecycle.delete(next, command.getDeleteNamespace());
                GroupRules.deleteAll(next, command.getDeleteNamespace().getName(), command.getTimeMs());
            }
            case FINISH_RESTORE -> NamespaceLifecycle.finishRestore(next, command.getFinishRestore());
            case RECORD_BACKUP -> NamespaceLifecycle.recordBackup(next, command);
            case REMOVE_LOST_NODES -> LostNodes.remove(next, command);
            case CONTROL_RECOVERED -> {
                LostNodes.controlRecovered(next, command.getControlRecovered());
                GroupRules.controlRecovered(next, command.getTimeMs());
            }
            case MOVE_SHARDS -> ShardMoves.apply(next, command.getMoveShards());
            case CONFIGURE_BALANCER -> ShardMoves.configure(next, command.getConfigureBalancer());
            case SET_NETWORK -> next.setNetwork(command.getSetNetwork());
            case SET_LEAVING -> Topology.setLeaving(next, command.getSetLeaving());
            case SET_CONTROL_VOTERS -> ControlVoters.set(next, command.getSetControlVoters());
            case ADD_REGION -> Topology.addRegion(next, command.getAddRegion(), regionOrder);
            case REMOVE_REGION -> Topology.removeRegion(next, command.getRemoveRegion(), regionOrder);
            case CREATE_GROUP -> GroupRules.create(next, command.getCreateGroup(), command.getTimeMs());
            case CHANGE_GROUP -> GroupRules.change(next, command.getChangeGroup(), command.getTimeMs());
            case COMMAND_NOT_SET -> throw refuse(Reason.REASON_INVALID_ARGUMENT, "command: not set (expected: one)");
        }
    }

    // ------------------------------------------------------------------------------------------------------------
    // nodes

    // An incarnation that the control group gives out is an index of its log plus one: it never repeats, also not for a
    // node that was
    // removed and comes back, and never is a founder's 1.
    private void registerNode(ControlState.Builder next, long index, NodeRecord node) throws Refusal {
        Error tooOld = FeatureGate.refusalOf(next, node.getNode(), node.getFeatureLevel());
        if (tooOld != null) {
            throw new Refusal(tooOld);
        }
        RequiredAccess.checkRegistration(next, node);
        int at = indexOfNode(next, node.getNode());
        if (at < 0) {
            if (node.getStorageIncarnation() != 0) {
                throw refuse(
                        Reason.REASON_NOT_FOUND,
                        "node " + node.getNode() + ": was removed (expected: a member, or a new storage)");
            }
            checkNode(node);
            Error misplaced = Topology.refusalOf(next, node, regionOrder);
            if (misplaced != null) {
                throw new Refusal(misplaced);
            }
            next.addNodes(node.toBuilder().setStorageIncarnation(index + 1));
            return;
        }
        NodeRecord known = next.getNodes(at);
        if (!known.getRegion().equals(node.getRegion()) || !known.getZone().equals(node.getZone())) {
            throw refuse(
                    Reason.REASON_ALREADY_EXISTS,
                    "node " + node.getNode() + ": " + node.getRegion() + "/" + node.getZone() + " (expected: "
                            + known.getRegion() + "/" + known.getZone() + ", as registered)");
        }
        boolean firstOfFounder = known.getStorageId().isEmpty() && node.getStorageIncarnation() == 1;
        boolean sameStorage = known.getStorageId().equals(node.getStorageId());
        long incarnation = firstOfFounder || sameStorage ? known.getStorageIncarnation() : index + 1;
        next.setNodes(at, node.toBuilder().setStorageIncarnation(incarnation));
    }

    private static void checkNode(NodeRecord node) throws Refusal {
        try {
            new NodeId(node.getNode());
        } catch (IllegalArgumentException invalid) {
            throw refuse(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
        if (node.getRegion().isEmpty()
                || node.getZone().isEmpty()
                || node.getPeerAddress().isEmpty()) {
            throw refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    "node " + node.getNode() + ": region, zone or address missing (expected: all of them)");
        }
    }

    static void removeNode(ControlState.Builder next, String node) throws Refusal {
        int at = requireNode(next, node);
        for (Namespace namespace : next.getNamespacesList()) {
            if (namespace.getPlacementsList().stream().anyMatch(placement -> Placement.isOn(placement, node))) {
                throw refuse(
                        Reason.REASON_SURVIVAL_GOAL_UNMET,
                        "node " + node + ": holds replicas of namespace "
                                + namespace.getSpec().getName() + " (expected: none)");
            }
        }
        next.removeNodes(at);
        List<String> draining = new ArrayList<>(next.getDrainingList());
        draining.remove(node);
        next.clearDraining().addAllDraining(draining);
        Topology.forget(next, node);
    }

    private void moveReplicas(ControlState.Builder next, ControlCommand command) throws Refusal {
        String node = command.getMoveReplicas().getNode();
        int at = requireNode(next, node);
        if (command.hasPlacements()) {
            for (Namespace.Builder namespace : next.getNamespacesBuilderList()) {
                CarriedPlacements.apply(command.getPlacements(), namespace, next.getNodesList());
            }
            return;
        }
        NodeRecord leaving = next.getNodes(at);
        List<NodeRecord> others = new ArrayList<>(next.getNodesList());
        others.remove(at);
        List<NodeRecord> staying = new ArrayList<>(others);
        staying.removeIf(each -> next.getDrainingList().contains(each.getNode()));
        ShardPlacer willing = new ShardPlacer(staying, regionOrder());
        ShardPlacer all = new ShardPlacer(others, regionOrder());
        for (Namespace.Builder namespace : next.getNamespacesBuilderList()) {
            for (ShardPlacement.Builder placed : namespace.getPlacementsBuilderList()) {
                if (Placement.isOn(placed, node)
                        && !willing.replace(placed, leaving)
                        && !all.replace(placed, leaving)) {
                    all.place(placed, namespace.getSpec(), false);
                }
            }
        }
    }

    private static void setDraining(ControlState.Builder next, ControlCommand command) throws Refusal {
        String node = command.getSetDraining().getNode();
        requireNode(next, node);
        List<String> draining = new ArrayList<>(next.getDrainingList());
        draining.remove(node);
        if (command.getSetDraining().getDraining()) {
            draining.add(node);
        }
        next.clearDraining().addAllDraining(draining);
    }

    private static int indexOfNode(ControlState.Builder state, String node) {
        for (int i = 0; i < state.getNodesCount(); i++) {
            if (state.getNodes(i).getNode().equals(node)) {
                return i;
            }
        }
        return -1;
    }

    static int requireNode(ControlState.Builder state, String node) throws Refusal {
        int at = indexOfNode(state, node);
        if (at < 0) {
            throw refuse(Reason.REASON_NOT_FOUND, "node: " + node + " (expected: a registered node)");
        }
        return at;
    }

    // -------------------------------------------------------------------------------------------------------
    // namespaces

    private void createNamespace(ControlState.Builder next, ControlCommand command) throws Refusal {
        NamespaceSpec wanted = command.getCreateNamespace();
        checkNamespaceName(wanted.getName());
        if (NamespaceLifecycle.isRepeatedRestore(next, command)) {
            return;
        }
        if (NamespaceLifecycle.find(next, wanted.getName()).isPresent()) {
            throw refuse(Reason.REASON_ALREADY_EXISTS, "namespace: " + wanted.getName() + " (expected: a new name)");
        }
        if (FeatureGate.hasFixedCounts(next) && next.getNamespacesCount() >= Limits.NAMESPACES_MAX) {
            throw refuse(
                    Reason.REASON_INVALID_ARGUMENT,
                    "namespaces: " + Limits.NAMESPACES_MAX + " exist (expected: fewer)");
        }
        NamespaceSpec spec = NamespaceRules.complete(wanted, regions(next));
        refuseIf(NamespaceRules.problem(spec));
        Namespace.Builder created = Namespace.newBuilder()
                .setSpec(spec)
                .setVersion(1)
                .setEpoch(epoch(command.getCommandId(), command.getTimeMs()));
        if (FeatureGate.level(next) >= FeatureLevel.CROWDS) {
            created.setCreatedMs(command.getTimeMs());
        }
        NamespaceLifecycle.begin(next, created, command);
        place(next, command, created, true);
        next.addNamespaces(created);
    }

    private void alterNamespace(ControlState.Builder next, ControlCommand command) throws Refusal {
        AlterNamespaceRequest change = command.getAlterNamespace();
        for (int i = 0; i < next.getNamespacesCount(); i++) {
            Namespace present = next.getNamespaces(i);
            if (present.getSpec().getName().equals(change.getName())) {
                NamespaceSpec spec = NamespaceRules.alter(present.getSpec(), change, FeatureGate.level(next));
                refuseIf(RoomRules.problemOfChange(present.getSpec().getRooms(), spec.getRooms()));
                refuseIf(NamespaceRules.problem(spec));
                Namespace.Builder altered = present.toBuilder().setSpec(spec).setVersion(present.getVersion() + 1);
                if (command.hasPlacements() || change.hasSurvivalGoal() || change.hasHomeRegion()) {
                    place(next, command, altered, false);
                }
                next.setNamespaces(i, altered);
                return;
            }
        }
        throw refuse(
                Reason.REASON_UNKNOWN_NAMESPACE,
                "namespace: " + change.getName() + " (expected: an existing namespace)");
    }

    private void place(ControlState.Builder next, ControlCommand command, Namespace.Builder namespace, boolean birth)
            throws Refusal {
        if (command.hasPlacements()) {
            CarriedPlacements.apply(command.getPlacements(), namespace, next.getNodesList());
        } else {
            new ShardPlacer(next.getNodesList(), regionOrder()).place(namespace, birth);
        }
    }

    private List<String> regions(ControlState.Builder next) {
        return new Placement(Topology.staying(next), regionOrder()).regions();
    }

    private static void checkNamespaceName(String name) throws Refusal {
        try {
            ChannelName.checkNamespace(name);
        } catch (IllegalArgumentException invalid) {
            throw refuse(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
    }

    /** Refuses the command as invalid if there is a problem. */
    static void refuseIf(@Nullable String problem) throws Refusal {
        if (problem != null) {
            throw refuse(Reason.REASON_INVALID_ARGUMENT, problem);
        }
    }

    // An epoch must differ from every other of the cluster's life: time and a random command id, mixed; never 0.
    private static long epoch(long commandId, long timeMillis) {
        long mixed = (commandId ^ (timeMillis << 20)) * 0x9E3779B97F4A7C15L;
        return (mixed >>> 1) | 1;
    }

    /** Reads a command; empty when the bytes are none. */
    public static Optional<ControlCommand> decode(ByteString bytes) {
        try {
            return Optional.of(ControlCommand.parseFrom(bytes));
        } catch (InvalidProtocolBufferException damaged) {
            return Optional.empty();
        }
    }

    static Refusal refuse(Reason reason, String text) {
        return new Refusal(Errors.of(reason, text));
    }

    /** A command that is refused. */
    static final class Refusal extends Exception {

        private static final long serialVersionUID = 1;

        private final transient Error error;

        Refusal(Error error) {
            super(error.getText(), null, false, false);
            this.error = error;
        }
    }
}

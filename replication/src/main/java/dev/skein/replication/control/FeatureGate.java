package dev.skein.replication.control;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Permission;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.proto.replication.v1.NodeRecord;
import dev.skein.proto.replication.v1.RaiseFeatureLevel;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.UnsupportedFormatException;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of the cluster's {@link FeatureLevel}: when it may rise, and what is refused until it has. Stateless. */
public final class FeatureGate {

    private FeatureGate() {}

    /** The committed level. */
    public static int level(ControlStateOrBuilder state) {
        return FeatureLevel.of(state.getFeatureLevel());
    }

    /** The highest level that all registered nodes have reported. A report may be stale. */
    public static int reportedByAll(ControlStateOrBuilder state) {
        return FeatureLevel.of(state.getNodesList().stream()
                .mapToInt(NodeRecord::getFeatureLevel)
                .min()
                .orElse(FeatureLevel.INITIAL));
    }

    /** Whether the cluster has reached {@link FeatureLevel#SERVED}, as far as this state shows. */
    public static boolean serves(ControlStateOrBuilder state) {
        return level(state) >= FeatureLevel.SERVED;
    }

    /** From level 9 on, only the {@link ReplicaBudget} limits namespaces, keys and groups. */
    static boolean hasFixedCounts(ControlStateOrBuilder state) {
        return level(state) < FeatureLevel.SAFE_DEFAULTS;
    }

    /** The refusal of a node whose state does not {@link #serves serve} yet. Callers may try again, or elsewhere. */
    public static Error notServing(ControlState state) {
        String text = state.getVersion() == 0
                ? "the node has not received the control state yet"
                : tooLow(state, FeatureLevel.SERVED, "serving clients")
                        + "; remove a node that is gone for good with skein recover --lost";
        return Errors.of(Reason.REASON_STARTING, text);
    }

    /** Throws {@link #notServing} as a {@link ReplicationException}, unless the state {@link #serves}. */
    public static void requireServing(ControlState state) {
        if (!serves(state)) {
            throw new ReplicationException(notServing(state));
        }
    }

    /**
     * Refuses a request that needs a higher level than the committed one. Call it before proposing.
     *
     * @param feature what the caller asked for, for example the name of an option
     * @throws ReplicationException FEATURE_LEVEL_TOO_LOW, naming both levels and the nodes that hold the cluster back
     */
    public static void require(ControlState state, int needed, String feature) {
        if (level(state) < needed) {
            throw new ReplicationException(Errors.of(
                    Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                    tooLow(state, needed, feature),
                    Map.of("needed", String.valueOf(needed), "level", String.valueOf(level(state)))));
        }
    }

    /** Refuses a command that the committed level does not allow. Call it before proposing. */
    public static void require(ControlState state, ControlCommand command) {
        if (!isPartOfUpgrade(command)) {
            requireServing(state);
        }
        if (command.hasChangeHooks()) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "required hooks");
        } else if (command.hasCloseDeadLetterChannel()) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "closing a dead-letter channel");
        } else if (command.getAlterNamespace().getPresetValue() != 0) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "adopting a preset");
        } else if (command.getCreateKey().getKey().getCapabilitiesList().stream()
                .anyMatch(each -> each.getPermissionsList().contains(Permission.PERMISSION_IMPORT))) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "the permission import");
        }
        if (command.getCreateNamespace().hasQuota()
                || command.getAlterNamespace().hasQuota()) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "a namespace's quota");
        } else if (command.getCreateKey().getKey().getCapabilitiesList().stream()
                .anyMatch(AccessRules::managesTenant)) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "managing one namespace");
        } else if (Stream.concat(
                        Stream.of(command.getRevokeTokens()),
                        command.getImportRevocations().getRevocationsList().stream())
                .anyMatch(each -> !each.getNamespace().isEmpty())) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "a revocation in one namespace");
        }
    }

    /** A node of any release may be among those that apply these. A recovery has checked that all survivors know it. */
    private static boolean isPartOfUpgrade(ControlCommand command) {
        return switch (command.getCommandCase()) {
            case REGISTER_NODE, SET_DRAINING, RAISE_FEATURE_LEVEL, REMOVE_LOST_NODES, COMMAND_NOT_SET -> true;
            default -> false;
        };
    }

    private static String tooLow(ControlState state, int needed, String feature) {
        List<String> behind = nodesBelow(state, needed);
        String cause = behind.isEmpty()
                ? "all nodes have reported it, and it is committed once all are reachable"
                : "held back by " + String.join(", ", behind)
                        + ", which must run this release without a lower node.featureLevelMax";
        return Checks.text("feature level of the cluster", level(state), needed + " for " + feature) + "; " + cause;
    }

    /** Apply refuses what an earlier release refused, so that a replay of its log gives the same state. */
    static void checkPatterns(ControlStateOrBuilder state, ControlCommand command) throws ControlMachine.Refusal {
        if (level(state) < FeatureLevel.COMBINED && hasExtendedPattern(command)) {
            throw ControlMachine.refuse(
                    Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                    Checks.text(
                            "feature level of the cluster", level(state), FeatureLevel.COMBINED + " for this pattern"));
        }
    }

    private static boolean hasExtendedPattern(ControlCommand command) {
        return ChannelPattern.isExtended(command.getCreateGroup().getSpec().getChannels())
                || command.getCreateKey().getKey().getCapabilitiesList().stream()
                        .anyMatch(capability -> ChannelPattern.isExtended(capability.getChannels()));
    }

    /** Why a node may not be a member, or null if it supports the committed level. */
    static @Nullable Error refusalOf(ControlStateOrBuilder state, String node, int reported) {
        int supported = FeatureLevel.of(reported);
        if (supported >= level(state)) {
            return null;
        }
        // The first release stops at this reason and prints the text. It would retry any other reason for ever.
        return Errors.of(
                Reason.REASON_CLUSTER_MISMATCH,
                Checks.text("feature level of node " + node, supported, level(state) + " or higher, as in the cluster")
                        + "; upgrade the node, or raise its node.featureLevelMax");
    }

    /** Applies the command. A refusal changes nothing, like the first release, which skips the command. */
    static void raise(ControlState.Builder next, RaiseFeatureLevel command) throws ControlMachine.Refusal {
        int level = command.getLevel();
        if (level <= level(next)) {
            return;
        }
        for (NodeRecord node : next.getNodesList()) {
            if (node.getFeatureLevel() < level || !command.getPreparedList().contains(ShardPlacer.member(node))) {
                throw ControlMachine.refuse(
                        Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                        Checks.text("node", node.getNode(), "prepared for feature level " + level));
            }
        }
        UnsupportedFormatException.checkLevel("the cluster", level);
        next.setFeatureLevel(level);
    }

    private static List<String> nodesBelow(ControlState state, int level) {
        return state.getNodesList().stream()
                .filter(node -> FeatureLevel.of(node.getFeatureLevel()) < level)
                .map(NodeRecord::getNode)
                .toList();
    }
}

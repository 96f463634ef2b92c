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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The rules of the cluster's {@link FeatureLevel}: when it may rise, and what is refused until it has. Stateless. */
public final class FeatureGate {

    private static final Set<Permission> INITIAL_PERMISSIONS = Set.of(
            Permission.PERMISSION_PUBLISH,
            Permission.PERMISSION_SUBSCRIBE,
            Permission.PERMISSION_HISTORY,
            Permission.PERMISSION_PRESENCE,
            Permission.PERMISSION_ADMIN);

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

    /** Whether the level is below this build's and no node that has registered holds it there. */
    public static boolean isAboutToRise(ControlState state) {
        return level(state) < FeatureLevel.SUPPORTED
                && state.getNodesList().stream()
                        .allMatch(node -> node.getStorageId().isEmpty() || node.getFeatureLevel() > level(state));
    }

    /**
     * Refuses a request that needs a higher level than the committed one. Call it before proposing.
     *
     * @param feature what the caller asked for, for example the name of an option
     * @throws ReplicationException FEATURE_LEVEL_TOO_LOW, naming both levels and the nodes that hold the cluster back
     */
    public static void require(ControlState state, int needed, String feature) {
        int level = level(state);
        if (level >= needed) {
            return;
        }
        List<String> behind = nodesBelow(state, needed);
        String cause = behind.isEmpty()
                ? "all nodes have reported it, and it is committed once all are reachable"
                : "held back by " + String.join(", ", behind) + ": upgrade, or raise node.featureLevelMax";
        throw new ReplicationException(Errors.of(
                Reason.REASON_FEATURE_LEVEL_TOO_LOW,
                Checks.text("feature level of the cluster", level, needed + " for " + feature) + "; " + cause,
                Map.of("needed", String.valueOf(needed), "level", String.valueOf(level))));
    }

    /** Refuses a command that the committed level does not allow; see {@link #require(ControlState, int, String)}. */
    public static void require(ControlState state, ControlCommand command) {
        NamespaceRules.levels(command, (option, level) -> require(state, level, option));
        requirePermissions(state, command);
        if (hasExtendedPattern(command)) {
            require(state, FeatureLevel.COMBINED, "these characters in a pattern");
        } else if (command.hasDeleteNamespace()) {
            require(state, FeatureLevel.DELETION, "deleting a namespace");
        } else if (command.hasFinishRestore() || !command.getRestoreId().isEmpty()) {
            require(state, FeatureLevel.DELETION, "restoring a namespace");
        } else if (command.hasRemoveLostNodes() || command.hasControlRecovered()) {
            require(state, FeatureLevel.DELETION, "forced recovery");
        } else if (command.hasAddRegion() || command.hasRemoveRegion()) {
            require(state, FeatureLevel.ELASTIC, "changing regions");
        } else if (command.hasMoveShards() || command.hasConfigureBalancer() || command.hasSetNetwork()) {
            require(state, FeatureLevel.ELASTIC, "the balancer");
        } else if (command.hasSetLeaving() || command.hasSetControlVoters()) {
            require(state, FeatureLevel.ELASTIC, "removing any node");
        } else if (command.hasImportRevocations() || command.hasHoldRevocations()) {
            require(state, FeatureLevel.COMBINED, "the revocation table");
        } else if (command.hasChangeHooks()) {
            require(state, FeatureLevel.SAFE_DEFAULTS, "required hooks");
        } else if (command.hasRecordBackup()) {
            require(state, FeatureLevel.COMBINED, "recording a backup");
        } else if (command.getChangeGroup().hasUpdate()) {
            require(state, FeatureLevel.COMBINED, "changing a group's settings");
        } else if (command.hasCreateGroup() || command.hasChangeGroup()) {
            require(state, FeatureLevel.CONSUMER_GROUPS, "consumer groups");
        }
    }

    private static void requirePermissions(ControlState state, ControlCommand command) {
        command.getCreateKey().getKey().getCapabilitiesList().stream()
                .flatMap(capability -> capability.getPermissionsList().stream())
                .filter(permission -> !INITIAL_PERMISSIONS.contains(permission))
                .map(permission -> permission.name().replace("PERMISSION_", "").toLowerCase(Locale.ROOT))
                .forEach(word -> require(state, FeatureLevel.DELETION, "the permission " + word));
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

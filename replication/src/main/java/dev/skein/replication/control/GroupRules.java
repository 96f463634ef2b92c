package dev.skein.replication.control;

import static dev.skein.replication.control.ControlMachine.refuse;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.CreateGroupRequest;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.admin.v1.GroupStart;
import dev.skein.proto.admin.v1.GroupUpdate;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChangeGroup;
import dev.skein.proto.replication.v1.ControlCommand;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.proto.replication.v1.ControlStateOrBuilder;
import dev.skein.wire.Errors;
import java.util.List;
import java.util.Optional;

/**
 * The definitions of consumer groups in the control state: the commands that change them, and how they are applied.
 * The state keeps them sorted by name. Every command may be applied twice without harm. Stateless.
 */
public final class GroupRules {
    /** Groups of a cluster below feature level 9. Reached: INVALID_ARGUMENT. */
    public static final int GROUPS_MAX = 1_024;

    /** Groups of a namespace: each has a dispatcher in every shard. Reached: INVALID_ARGUMENT. */
    public static final int GROUPS_PER_NAMESPACE_MAX = 128;

    private GroupRules() {}

    /** The group of a name. */
    public static Optional<ConsumerGroup> find(ControlStateOrBuilder state, String name) {
        int at = search(state, name);
        return at < 0 ? Optional.empty() : Optional.of(state.getGroups(at));
    }

    /** The refusal of a request for a group that does not exist. */
    public static Error notFound(String name) {
        return Errors.of(Reason.REASON_NOT_FOUND, Checks.text("group", name, "an existing consumer group"));
    }

    /** A group as clients and gateways see it: without its webhook's secret and the Raft indexes of its start. */
    public static ConsumerGroup redacted(ConsumerGroup group) {
        ConsumerGroup.Builder shown = group.toBuilder();
        shown.getStartBuilder().clearAfterIndexes().clearAfterEpochs();
        if (group.getSpec().hasWebhook()) {
            shown.getSpecBuilder().getWebhookBuilder().clearSecret().clearPreviousSecret();
        }
        return shown.build();
    }

    /** The command that pauses or resumes a group. */
    public static ControlCommand.Builder pause(ConsumerGroup group, boolean paused) {
        return command(changeOf(group).setPaused(paused));
    }

    /** The command that discards a group's progress. */
    public static ControlCommand.Builder reset(ConsumerGroup group, GroupStart start) {
        return command(changeOf(group).setReset(start).setGeneration(group.getGeneration()));
    }

    /** The command that changes some settings. */
    public static ControlCommand.Builder update(ConsumerGroup group, GroupUpdate update) {
        return command(changeOf(group).setUpdate(update));
    }

    /** The command that deletes a group. */
    public static ControlCommand.Builder delete(ConsumerGroup group) {
        return command(changeOf(group).setDelete(true));
    }

    static void create(ControlState.Builder next, CreateGroupRequest request, long timeMillis)
            throws ControlMachine.Refusal {
        GroupSpec spec = request.getSpec();
        int at = search(next, spec.getName());
        if (at >= 0) {
            throw refuse(Reason.REASON_ALREADY_EXISTS, Checks.text("group", spec.getName(), "a new name"));
        }
        String namespace = namespaceOf(spec);
        NamespaceLifecycle.indexOf(next, namespace);
        checkCount(next, namespace);
        DeadLetterRoutes.check(next, spec);
        long version = raiseVersion(next, timeMillis);
        next.addGroups(
                -at - 1,
                ConsumerGroup.newBuilder()
                        .setSpec(spec)
                        .setNamespace(namespace)
                        .setId(version)
                        .setGeneration(version)
                        .setStart(request.getStart())
                        .setPaused(request.getPaused())
                        .setCreatedMs(timeMillis)
                        .setStartedMs(timeMillis));
    }

    static void change(ControlState.Builder next, ChangeGroup change, long timeMillis) throws ControlMachine.Refusal {
        int at = search(next, change.getName());
        if (at < 0 || next.getGroups(at).getId() != change.getId()) {
            throw new ControlMachine.Refusal(notFound(change.getName()));
        }
        ConsumerGroup.Builder group = next.getGroups(at).toBuilder();
        switch (change.getChangeCase()) {
            case PAUSED -> next.setGroups(at, group.setPaused(change.getPaused()));
            case WEBHOOK ->
                next.setGroups(at, group.setSpec(group.getSpec().toBuilder().setWebhook(change.getWebhook())));
            case UPDATE -> next.setGroups(at, group.setSpec(updated(next, group.getSpec(), change.getUpdate())));
            case RESET -> {
                if (group.getGeneration() == change.getGeneration()) {
                    group.setGeneration(raiseVersion(next, timeMillis));
                    next.setGroups(at, group.setStart(change.getReset()).setStartedMs(timeMillis));
                }
            }
            case DELETE -> {
                next.removeGroups(at);
                raiseVersion(next, timeMillis);
            }
            case CHANGE_NOT_SET ->
                throw refuse(Reason.REASON_INVALID_ARGUMENT, Checks.text("change", "not set", "one"));
        }
    }

    private static GroupSpec updated(ControlState.Builder state, GroupSpec present, GroupUpdate update)
            throws ControlMachine.Refusal {
        GroupSpec spec = GroupUpdates.merge(present, update);
        GroupUpdates.checkConsistent(spec);
        if (update.hasDeadLetterChannel()) {
            DeadLetterRoutes.check(state, spec);
        }
        return spec;
    }

    /** Deletes the groups of a deleted namespace. A state without groups stays as it is. */
    static void deleteAll(ControlState.Builder next, String namespace, long timeMillis) throws ControlMachine.Refusal {
        DeadLetterRoutes.checkUnused(next, namespace);
        List<ConsumerGroup> kept = next.getGroupsList().stream()
                .filter(group -> !group.getNamespace().equals(namespace))
                .toList();
        if (kept.size() < next.getGroupsCount()) {
            next.clearGroups().addAllGroups(kept);
            raiseVersion(next, timeMillis);
        }
    }

    /**
     * Shards may have seen a version that the recovery has lost, and would ignore the definitions until a later one.
     */
    static void controlRecovered(ControlState.Builder next, long timeMillis) {
        if (FeatureGate.level(next) >= FeatureLevel.CONSUMER_GROUPS) {
            raiseVersion(next, timeMillis);
        }
    }

    private static String namespaceOf(GroupSpec spec) throws ControlMachine.Refusal {
        try {
            return ChannelPattern.parseInNamespace(spec.getChannels()).namespace();
        } catch (IllegalArgumentException invalid) {
            throw refuse(Reason.REASON_INVALID_ARGUMENT, String.valueOf(invalid.getMessage()));
        }
    }

    private static void checkCount(ControlState.Builder state, String namespace) throws ControlMachine.Refusal {
        if (FeatureGate.hasFixedCounts(state) && state.getGroupsCount() >= GROUPS_MAX) {
            ControlMachine.refuseIf(Checks.text("consumer groups", GROUPS_MAX + 1, "at most " + GROUPS_MAX));
        }
        long siblings = state.getGroupsList().stream()
                .filter(group -> group.getNamespace().equals(namespace))
                .count();
        if (siblings >= GROUPS_PER_NAMESPACE_MAX) {
            ControlMachine.refuseIf(Checks.text(
                    "consumer groups of namespace " + namespace, siblings + 1, "at most " + GROUPS_PER_NAMESPACE_MAX));
        }
    }

    private static long raiseVersion(ControlState.Builder next, long timeMillis) {
        next.setGroupsVersion(Math.max(next.getGroupsVersion() + 1, timeMillis));
        return next.getGroupsVersion();
    }

    /** The index of a name, or {@code -(insertion point) - 1}. */
    private static int search(ControlStateOrBuilder state, String name) {
        int low = 0;
        int high = state.getGroupsCount() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = state.getGroups(middle).getSpec().getName().compareTo(name);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    private static ChangeGroup.Builder changeOf(ConsumerGroup group) {
        return ChangeGroup.newBuilder().setName(group.getSpec().getName()).setId(group.getId());
    }

    private static ControlCommand.Builder command(ChangeGroup.Builder change) {
        return ControlCommand.newBuilder().setChangeGroup(change);
    }
}

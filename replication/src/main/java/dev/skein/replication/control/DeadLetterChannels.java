package dev.skein.replication.control;

import dev.skein.core.ChannelName;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.Namespace;
import dev.skein.proto.admin.v1.NamespaceAccess;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ControlState;
import dev.skein.wire.Errors;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The channels that are closed to users because a consumer group has named them, or they hold its letters. Letters outlive
 * their group, so a channel stays closed for as long as its namespace exists. Immutable.
 *
 * @param names by namespace
 */
public record DeadLetterChannels(Map<String, Set<String>> names) {

    public static final DeadLetterChannels NONE = new DeadLetterChannels(Map.of());

    /** Such channels of one namespace. Reached: a group that names another one is refused with INVALID_ARGUMENT. */
    public static final int PER_NAMESPACE_MAX = GroupRules.GROUPS_MAX;

    public static DeadLetterChannels of(ControlState state) {
        return new DeadLetterChannels(state.getNamespacesList().stream()
                .filter(namespace -> namespace.getAccess().getDeadLetterChannelsCount() > 0)
                .collect(Collectors.toUnmodifiableMap(
                        namespace -> namespace.getSpec().getName(),
                        namespace -> Set.copyOf(namespace.getAccess().getDeadLetterChannelsList()))));
    }

    /** Why no user may use a channel, or null. */
    public @Nullable Error denial(ChannelName channel) {
        return names.getOrDefault(channel.namespace(), Set.of()).contains(channel.name())
                ? Errors.of(
                        Reason.REASON_PERMISSION_DENIED,
                        Checks.text("channel", channel.full(), "no dead-letter channel, which only services may use"),
                        Map.of("channel", channel.full()))
                : null;
    }

    /** Closes the channels that the present groups name. Changes nothing below feature level 9. */
    static void closeAll(ControlState.Builder next) throws ControlMachine.Refusal {
        if (FeatureGate.level(next) < FeatureLevel.SAFE_DEFAULTS) {
            return;
        }
        for (ConsumerGroup group : next.getGroupsList()) {
            String written = group.getSpec().getDeadLetterChannel();
            if (!written.isEmpty()) {
                close(next, ChannelName.parse(written));
            }
        }
    }

    /** What is wrong with the channels that a restore brings, or null. */
    static @Nullable String problem(NamespaceAccess access) {
        int count = access.getDeadLetterChannelsCount();
        boolean tooLong = access.getDeadLetterChannelsList().asByteStringList().stream()
                .anyMatch(name -> name.size() > ChannelName.NAME_BYTES_MAX);
        return count > PER_NAMESPACE_MAX || tooLong
                ? Checks.text("dead-letter channels of the namespace", count, "at most " + PER_NAMESPACE_MAX + " names")
                : null;
    }

    /** The namespace of a group from before feature level 7 may be missing. */
    static void close(ControlState.Builder next, ChannelName channel) throws ControlMachine.Refusal {
        Namespace open = NamespaceLifecycle.find(next, channel.namespace())
                .filter(found -> !found.getAccess().getDeadLetterChannelsList().contains(channel.name()))
                .orElse(null);
        if (open != null) {
            Namespace.Builder closed = open.toBuilder();
            closed.getAccessBuilder().addDeadLetterChannels(channel.name());
            ControlMachine.refuseIf(problem(closed.getAccess()));
            next.setNamespaces(NamespaceLifecycle.indexOf(next, channel.namespace()), closed);
        }
    }
}

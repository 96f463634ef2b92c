package dev.skein.replication.control;

import dev.skein.core.ChannelPattern;
import dev.skein.core.Checks;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.admin.v1.GroupSpec;
import dev.skein.proto.replication.v1.ControlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;

/**
 * Keeps the dead-letter channels of groups usable: their namespaces exist, and no dead letter can return to the group
 * that made it. Apply checks this from feature level 7 on. Stateless.
 */
final class DeadLetterRoutes {
    private record Reader(GroupSpec spec, ChannelPattern channels) {}

    private DeadLetterRoutes() {}

    /** Checks the dead-letter channel of a new or changed group. */
    static void check(ControlState.Builder state, GroupSpec spec) throws ControlMachine.Refusal {
        if (FeatureGate.level(state) >= FeatureLevel.COMBINED
                && !spec.getDeadLetterChannel().isEmpty()) {
            NamespaceLifecycle.indexOf(state, namespaceOf(spec));
            checkNoCycle(state, spec);
        }
    }

    /** Refuses the deletion of a namespace to which a group of another one sends its dead letters. */
    static void checkUnused(ControlState.Builder state, String namespace) throws ControlMachine.Refusal {
        if (FeatureGate.level(state) < FeatureLevel.COMBINED) {
            return;
        }
        for (ConsumerGroup group : state.getGroupsList()) {
            if (!group.getNamespace().equals(namespace)
                    && namespaceOf(group.getSpec()).equals(namespace)) {
                ControlMachine.refuseIf(Checks.text("namespace", namespace, "one without dead-letter channels in use")
                        + "; first update or delete group " + group.getSpec().getName());
            }
        }
    }

    private static void checkNoCycle(ControlState.Builder state, GroupSpec start) throws ControlMachine.Refusal {
        List<Reader> unvisited = new ArrayList<>();
        for (ConsumerGroup group : state.getGroupsList()) {
            GroupSpec other = group.getSpec();
            if (!other.getDeadLetterChannel().isEmpty() && !other.getName().equals(start.getName())) {
                unvisited.add(new Reader(other, ChannelPattern.parse(other.getChannels())));
            }
        }
        ChannelPattern own = ChannelPattern.parse(start.getChannels());
        for (Queue<GroupSpec> reached = new ArrayDeque<>(List.of(start)); !reached.isEmpty(); ) {
            GroupSpec sender = reached.remove();
            String channel = sender.getDeadLetterChannel();
            if (own.covers(channel)) {
                ControlMachine.refuseIf(Checks.text("dead_letter_channel", start.getDeadLetterChannel(), "no cycle")
                        + "; group " + sender.getName() + " would send the dead letters back to " + channel);
            }
            for (Iterator<Reader> readers = unvisited.iterator(); readers.hasNext(); ) {
                Reader reader = readers.next();
                if (reader.channels().covers(channel)) {
                    reached.add(reader.spec());
                    readers.remove();
                }
            }
        }
    }

    /** Empty without a dead-letter channel. */
    private static String namespaceOf(GroupSpec spec) {
        return spec.getDeadLetterChannel().split(":", 2)[0];
    }
}

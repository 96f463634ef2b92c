package dev.skein.systemtests.model;

import dev.skein.client.admin.NamespaceChange;
import dev.skein.client.admin.RoomOptions;
import dev.skein.systemtests.model.nodes.Calls;
import dev.skein.systemtests.model.nodes.Nodes;
import dev.skein.systemtests.model.reference.Model;
import java.time.Duration;

/**
 * Compacts room changes, deletions and withdrawn reactions. When they go depends on the groups' progress in the whole
 * shard, and the model knows no shards. So {@code compactAfter} is short only during a step in which no group lags.
 */
record CompactionSteps(Nodes nodes, Model model, MessageSteps messages, GroupSteps groups) {

    /** With this {@code compactAfter}, only read markers are replaced. */
    static final Duration NOT_WITHIN_A_TRIAL = Duration.ofDays(365);

    void compact(Operation.Compact step) {
        String name = step.namespace();
        if (!model.namespaces().contains(name) || !model.namespace(name).hasChanges()) {
            return;
        }
        model.groups().forEach((group, state) -> {
            if (state.namespace().equals(name)) {
                groups.consume(new Operation.Consume(step.via(), group, false));
            }
        });
        setCompactAfter(name, MessageSteps.hours(1));
        model.namespace(name).compact();
        messages.passHour();
        setCompactAfter(name, NOT_WITHIN_A_TRIAL);
    }

    private void setCompactAfter(String namespace, Duration age) {
        NamespaceChange change = NamespaceChange.builder(namespace)
                .rooms(RoomOptions.none().withCompactAfter(age))
                .build();
        Calls.change(() -> nodes.operator().admin().alterNamespace(change));
    }
}

package dev.skein.systemtests.model.reference;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One namespace: its settings, and its channels by their names without the namespace. */
public final class NamespaceModel {

    final Map<String, ChannelModel> channels = new TreeMap<>();
    private Policy policy = Policy.UNLIMITED;
    private boolean hasForgotten;
    boolean homeOnly;
    boolean changes;
    boolean compacts;

    NamespaceModel(Collection<String> names) {
        names.forEach(name -> channels.put(name, new ChannelModel()));
    }

    public Policy policy() {
        return policy;
    }

    /** Whether residency keeps it in its home region. */
    public boolean isHomeOnly() {
        return homeOnly;
    }

    /** Whether the serials of an empty channel may jump to the floor of its shard. */
    public boolean mayHaveForgotten() {
        return hasForgotten;
    }

    /** Sets whether a read marker replaces its user's earlier ones. */
    public void setCompacts(boolean on) {
        compacts = on;
    }

    void setPolicy(Policy next) {
        policy = next;
        hasForgotten |= next.forgets();
    }

    NamespaceModel copy() {
        NamespaceModel copy = new NamespaceModel(List.of());
        channels.forEach((name, channel) -> copy.channels.put(name, channel.copy()));
        copy.policy = policy;
        copy.hasForgotten = hasForgotten;
        copy.homeOnly = homeOnly;
        copy.changes = changes;
        copy.compacts = compacts;
        return copy;
    }
}

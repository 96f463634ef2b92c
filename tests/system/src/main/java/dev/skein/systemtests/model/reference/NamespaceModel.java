package dev.skein.systemtests.model.reference;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** One namespace: its settings, and its channels by their names without the namespace. */
public final class NamespaceModel {

    final Map<String, ChannelModel> channels = new TreeMap<>();
    private Policy policy = Policy.UNLIMITED;
    private boolean hasForgotten;

    /** Shared with its snapshots, but not with a later namespace of its name. */
    Object identity = new Object();

    boolean homeOnly;
    boolean changes;
    boolean participants;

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

    public boolean hasChanges() {
        return changes;
    }

    /** Removes every change that compaction can remove. All groups must be done with them. */
    public void compact() {
        channels.values().forEach(ChannelModel::compact);
    }

    /** Makes its channels rooms with participants, and adds that of a direct conversation. */
    public void addParticipants() {
        participants = true;
        channels.put(RoomModel.DIRECT, new ChannelModel());
    }

    /** Whether this namespace is an earlier one with more messages, and has lost none. */
    public boolean onlyAddsTo(NamespaceModel earlier) {
        return identity.equals(earlier.identity)
                && policy.equals(earlier.policy)
                && homeOnly == earlier.homeOnly
                && channels.entrySet().stream()
                        .allMatch(each -> each.getValue()
                                .onlyAddsTo(Objects.requireNonNull(earlier.channels.get(each.getKey()))));
    }

    void takeRoomsOf(NamespaceModel newest, boolean undoRemovals) {
        channels.forEach(
                (name, channel) -> channel.takeRoomOf(Objects.requireNonNull(newest.channels.get(name)), undoRemovals));
    }

    /** A restore takes the settings of the newest increment, and looks at the next one for the retention. */
    void takeSettingsOf(List<NamespaceModel> newestFirst) {
        NamespaceModel newest = newestFirst.get(0);
        homeOnly = newest.homeOnly;
        changes = newest.changes;
        policy = policy.looser(newestFirst.getLast().policy);
    }

    void setPolicy(Policy next) {
        policy = next;
        hasForgotten |= next.forgets();
    }

    NamespaceModel copy() {
        NamespaceModel copy = new NamespaceModel(List.of());
        channels.forEach((name, channel) -> copy.channels.put(name, channel.copy()));
        copy.identity = identity;
        copy.policy = policy;
        copy.hasForgotten = hasForgotten;
        copy.homeOnly = homeOnly;
        copy.changes = changes;
        copy.participants = participants;
        return copy;
    }
}

package dev.skein.systemtests.model.reference;

import dev.skein.client.Change;
import dev.skein.client.RoomChange;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** One channel: every serial that it has assigned, and which of them are still readable. */
public final class ChannelModel {

    private final NavigableMap<Long, Item> assigned = new TreeMap<>();
    private final NavigableMap<Long, Item> readable = new TreeMap<>();

    /** The serial that the next message with a key replaces. */
    private final Map<String, Long> latest = new HashMap<>();

    /** Messages whose copies must go too. Plain retention adds none. */
    private final Set<Item> withdrawn = new HashSet<>();

    /** Read markers that a later one has replaced. A node may still serve them from memory. */
    private final Set<Long> replaced = new HashSet<>();

    private RoomModel room = new RoomModel();

    /** It stays empty in a namespace without participants. */
    public RoomModel room() {
        return room;
    }

    public boolean isReplacedMarker(long serial) {
        return replaced.contains(serial);
    }

    void replaceMarkers(String user) {
        readable.forEach((serial, item) -> {
            if (item.is(Change.Kind.READ) && item.user().equals(user)) {
                replaced.add(serial);
            }
        });
        readable.keySet().removeAll(replaced);
    }

    public NavigableMap<Long, Item> assigned() {
        return Collections.unmodifiableNavigableMap(assigned);
    }

    public NavigableMap<Long, Item> readable() {
        return Collections.unmodifiableNavigableMap(readable);
    }

    public long lastSerial() {
        return assigned.isEmpty() ? 0 : assigned.lastKey();
    }

    /** Whether a serial is readable, and no change. */
    boolean hasMessage(long serial) {
        return readable.containsKey(serial) && readable.get(serial).change().isEmpty();
    }

    boolean isWithdrawn(Item item) {
        return withdrawn.contains(item);
    }

    void append(long serial, Item item, Policy policy) {
        assigned.put(serial, item);
        readable.put(serial, item);
        room.append(serial, item);
        RoomChange.Action action = item.roomChange().map(RoomChange::action).orElse(RoomChange.Action.UNKNOWN);
        if (action == RoomChange.Action.DELETE) {
            delete(1, serial - 1);
        } else if (action == RoomChange.Action.PIN) {
            room.pins.removeIf(pin -> !hasMessage(pin));
        }
        if (item.is(Change.Kind.DELETE)) {
            delete(item.target(), item.target());
        }
        if (policy.latestPerKey() && !item.key().isEmpty()) {
            Long replaced = latest.put(item.key(), serial);
            if (replaced != null) {
                delete(replaced, replaced);
            }
        }
    }

    /** In a restored channel, the newest message of each key is the one that the next replaces. */
    void restoreKeys(Policy policy) {
        latest.clear();
        if (policy.latestPerKey()) {
            readable.forEach((serial, item) -> latest.put(item.key(), serial));
        }
    }

    void delete(long first, long last) {
        boolean sparesChanges = first > 1 && first < last;
        assigned.subMap(first, true, last, true).forEach((serial, item) -> {
            boolean foreign =
                    item.followsTarget() ? item.target() < first : item.change().isPresent();
            if (!(sparesChanges && foreign && readable.containsKey(serial))) {
                withdrawn.add(item);
                readable.remove(serial);
            }
        });
        withdrawn.addAll(removeOrphans());
    }

    /** Removes deletions, room changes, and withdrawals with their users' earlier reactions. No state changes. */
    void compact() {
        new TreeMap<>(readable).forEach((serial, item) -> {
            if (item.is(Change.Kind.UNREACT)) {
                readable.headMap(serial, true)
                        .values()
                        .removeIf(earlier -> earlier.is(Change.Kind.REACT, Change.Kind.UNREACT)
                                && earlier.target() == item.target()
                                && earlier.user().equals(item.user()));
            }
        });
        readable.values().removeIf(item -> item.is(Change.Kind.DELETE, Change.Kind.ROOM));
    }

    void enforce(Policy policy, int hour) {
        room.enforce(hour);
        readable.values().removeIf(item -> item.expiryHour() <= hour);
        readable.values().removeIf(item -> policy.ageHours() > 0 && hour - item.hour() >= policy.ageHours());
        while (policy.messages() > 0
                && readable.values().stream()
                        .skip(1)
                        .anyMatch(item -> item.change().isEmpty())
                && readable.values().stream()
                                .skip(1)
                                .filter(item -> policy.asBytes()
                                        ? item.hasPayload()
                                        : item.change().isEmpty())
                                .count()
                        >= policy.messages()) {
            readable.pollFirstEntry();
        }
        removeOrphans();
    }

    private List<Item> removeOrphans() {
        List<Item> orphans = readable.values().stream()
                .filter(item -> item.followsTarget() && !readable.containsKey(item.target()))
                .toList();
        readable.values().removeAll(orphans);
        return orphans;
    }

    /** Whether this channel is an earlier one with more messages, and has lost none. */
    boolean onlyAddsTo(ChannelModel earlier) {
        return readable.entrySet().containsAll(earlier.readable.entrySet())
                && assigned.entrySet().containsAll(earlier.assigned.entrySet());
    }

    /** A restore that undoes removals keeps the room that it has. */
    void takeRoomOf(ChannelModel later, boolean undoRemovals) {
        if (!undoRemovals || room.settings().isEmpty()) {
            if (assigned.isEmpty() && later.room.settings().isPresent()) {
                // Its creation has used a serial.
                assigned.put(1L, later.assigned.firstEntry().getValue());
            }
            room = later.room.copy(lastSerial());
        } else if (later.lastSerial() > lastSerial() && !later.readable.containsKey(lastSerial() + 1)) {
            // The missing message may have been a removal before the restored time.
            room = later.room.copy(lastSerial());
            room.forgetJoinsAfter(lastSerial());
        }
    }

    ChannelModel copy() {
        ChannelModel copy = new ChannelModel();
        copy.assigned.putAll(assigned);
        copy.readable.putAll(readable);
        copy.latest.putAll(latest);
        copy.withdrawn.addAll(withdrawn);
        copy.replaced.addAll(replaced);
        copy.room = room.copy(Long.MAX_VALUE);
        return copy;
    }
}

package dev.skein.systemtests.model.reference;

import dev.skein.client.Change;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a cluster holds, as the manual promises it. It knows no shards, logs or caches. Time moves in whole hours, and
 * every removal takes effect at once.
 */
public final class Model {

    public static final List<String> CHANNELS = List.of("room.1", "room.2", "other");
    public static final String LETTER_NAMESPACE = "ops";
    public static final String LETTERS = LETTER_NAMESPACE + ":dead";

    private final Map<String, NamespaceModel> namespaces = new TreeMap<>();
    private final Map<String, GroupModel> groups = new TreeMap<>();

    /** The original of each dead letter, by the letter's serial. */
    private final Map<Long, Placed> originals = new HashMap<>();

    /** In the order in which they happened. */
    private final List<Erasure> erasures = new ArrayList<>();

    private int hour;

    /**
     * A user's erasure.
     *
     * @param namespace where it took place; empty: everywhere
     * @param removes whether it deletes a message
     * @param forget the change that takes the user out of a room
     */
    public record Erasure(String namespace, Predicate<Item> removes, Item forget) {}

    /** A message in its channel. */
    public record Placed(String channel, long serial, Item item) {}

    public Model() {
        namespaces.put(LETTER_NAMESPACE, new NamespaceModel(List.of("dead")));
    }

    public static String namespaceOf(String channel) {
        return channel.substring(0, channel.indexOf(':'));
    }

    public int hour() {
        return hour;
    }

    public Set<String> namespaces() {
        return Collections.unmodifiableSet(namespaces.keySet());
    }

    public NamespaceModel namespace(String name) {
        return Objects.requireNonNull(namespaces.get(name), name);
    }

    public boolean hasChannel(String name) {
        return namespaces.containsKey(namespaceOf(name));
    }

    public boolean hasChanges(String channel) {
        return namespace(namespaceOf(channel)).changes;
    }

    public boolean hasParticipants(String channel) {
        return namespace(namespaceOf(channel)).participants;
    }

    public ChannelModel channel(String name) {
        return Objects.requireNonNull(namespace(namespaceOf(name)).channels.get(name.substring(name.indexOf(':') + 1)));
    }

    /** The full names of the channels that begin with a prefix. */
    public List<String> channels(String prefix) {
        return namespaces.keySet().stream()
                .flatMap(name -> namespace(name).channels.keySet().stream().map(channel -> name + ":" + channel))
                .filter(channel -> channel.startsWith(prefix))
                .toList();
    }

    /** The readable messages of those channels, by channel and serial. */
    public List<Placed> readable(String prefix) {
        List<Placed> messages = new ArrayList<>();
        for (String name : channels(prefix)) {
            channel(name).readable().forEach((serial, item) -> messages.add(new Placed(name, serial, item)));
        }
        return messages;
    }

    /** Whether a subscription may deliver a message although it is not readable. */
    public boolean mayLinger(String name, long serial) {
        return channel(name).isReplacedMarker(serial);
    }

    /** Whether a channel may report this last serial. */
    public boolean allowsLastSerial(String name, long serial) {
        ChannelModel channel = channel(name);
        boolean mayJump = namespace(namespaceOf(name)).mayHaveForgotten()
                && channel.readable().isEmpty();
        return mayJump ? serial >= channel.lastSerial() : serial == channel.lastSerial();
    }

    public Map<String, GroupModel> groups() {
        return Collections.unmodifiableMap(groups);
    }

    public List<Placed> owed(GroupModel group) {
        return readable(group.namespace() + ":" + group.prefix()).stream()
                .filter(message -> !group.done().contains(message.item()))
                .toList();
    }

    /** Whether a namespace has dead letters with payloads, or a group that can add some. Both are stored everywhere. */
    public boolean isCopied(String name) {
        return groups.values().stream().anyMatch(group -> group.namespace().equals(name))
                || readable(LETTERS).stream()
                        .filter(letter -> letter.item().hasPayload())
                        .anyMatch(letter -> namespaceOf(Objects.requireNonNull(originals.get(letter.serial()))
                                        .channel())
                                .equals(name));
    }

    public void createNamespace(String name, Policy policy, boolean homeOnly, boolean changes) {
        namespaces.put(name, new NamespaceModel(CHANNELS));
        namespace(name).changes = changes;
        setHomeOnly(name, homeOnly);
        setPolicy(name, policy);
    }

    public void deleteNamespace(String name) {
        namespaces.remove(name);
        groups.values().removeIf(group -> group.namespace().equals(name));
        enforce();
    }

    public void setPolicy(String name, Policy policy) {
        namespace(name).setPolicy(policy);
        enforce();
    }

    public void setHomeOnly(String name, boolean homeOnly) {
        namespace(name).homeOnly = homeOnly;
    }

    public void publish(String channel, long serial, Item item) {
        if (item.is(Change.Kind.READ)) {
            channel(channel).replaceMarkers(item.user());
        }
        channel(channel).append(serial, item, namespace(namespaceOf(channel)).policy());
        enforce();
    }

    public void delete(String channel, long first, long last) {
        channel(channel).delete(first, last);
        enforce();
    }

    public void passHour() {
        hour++;
        enforce();
    }

    /** Creates or resets a group. */
    public void startGroup(String name, GroupModel group, boolean fromLatest) {
        groups.put(name, group);
        group.done().clear();
        if (fromLatest) {
            // Removed messages too, because a forced recovery can undo their removal.
            channels(group.namespace() + ":")
                    .forEach(
                            each -> group.done().addAll(channel(each).assigned().values()));
        }
    }

    public void deadLetter(Placed original) {
        long serial = channel(LETTERS).lastSerial() + 1;
        Item item = original.item().asLetter(!namespace(namespaceOf(original.channel())).homeOnly);
        originals.put(serial, original);
        publish(LETTERS, serial, item);
    }

    /** What a backup or a stopped node keeps. */
    public Model snapshot() {
        Model copy = new Model();
        copy.erasures.addAll(erasures);
        namespaces.forEach((name, namespace) -> copy.namespaces.put(name, namespace.copy()));
        groups.forEach((name, group) -> copy.groups.put(name, group.copyInto(group.namespace())));
        return copy;
    }

    /** A restore leaves out groups whose names are taken. Rooms and settings may come from later increments. */
    public void restore(List<Model> newestFirst, String source, String target, boolean undoRemovals) {
        Model backup = newestFirst.getLast();
        Model newest = newestFirst.get(0);
        namespaces.put(target, backup.namespace(source).copy());
        List<NamespaceModel> since = newestFirst.subList(0, newestFirst.size() - 1).stream()
                .flatMap(increment -> Stream.ofNullable(increment.namespaces.get(source)))
                .filter(each -> each.identity.equals(namespace(target).identity))
                .toList();
        if (undoRemovals && !since.isEmpty()) {
            namespace(target).takeSettingsOf(since);
        }
        newest.erasures.stream()
                .skip(backup.erasures.size())
                .filter(erasure -> List.of("", source, target).contains(erasure.namespace))
                .forEach(erasure -> repeat(erasure, namespace(target)));
        NamespaceModel later = newest.namespaces.get(source);
        if (later != null && later.identity.equals(namespace(target).identity)) {
            namespace(target).takeRoomsOf(later, undoRemovals);
        }
        Policy policy = namespace(target).policy();
        namespace(target).channels.values().forEach(channel -> channel.restoreKeys(policy));
        namespace(target).identity = new Object();
        backup.groups.forEach((name, group) -> {
            if (group.namespace().equals(source)) {
                groups.putIfAbsent(name, group.copyInto(target));
            }
        });
        enforce();
    }

    /** A restore of an earlier backup repeats it. */
    public void recordErasure(Erasure erasure) {
        erasures.add(erasure);
    }

    private static void repeat(Erasure erasure, NamespaceModel namespace) {
        for (ChannelModel channel : namespace.channels.values()) {
            Map.copyOf(channel.readable()).forEach((serial, item) -> {
                if (erasure.removes.test(item)) {
                    channel.delete(serial, serial);
                }
            });
            channel.room().append(0, erasure.forget);
        }
    }

    /** A forced recovery from a stale node. Namespaces with a replica in another region lose nothing. */
    public void recoverFrom(Model survivor) {
        namespaces.replaceAll(
                (name, present) -> present.homeOnly ? survivor.namespace(name).copy() : present);
        // The control group is recovered too, so every namespace begins a new history in the backup.
        namespaces.values().forEach(namespace -> namespace.identity = new Object());
        enforce();
    }

    private void enforce() {
        for (NamespaceModel namespace : namespaces.values()) {
            namespace.channels.values().forEach(channel -> channel.enforce(namespace.policy(), hour));
        }
        originals.forEach((serial, original) -> {
            if (!hasChannel(original.channel()) || channel(original.channel()).isWithdrawn(original.item())) {
                channel(LETTERS).delete(serial, serial);
            }
        });
    }
}

package dev.skein.systemtests.model.reference;

import dev.skein.client.Change;
import dev.skein.client.Mentions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** What one user sees of a channel's readable messages once their changes are applied. There is one reaction. */
public record Fold(ChannelModel channel, String user) {
    public static final List<String> USERS = List.of("ann", "bob");
    public static final String REACTION = "+1";

    /** A message in its present state. */
    public record Line(
            long serial,
            long version,
            String text,
            long reactions,
            boolean own,
            String author,
            Optional<String> editor) {}

    /** Without replies. */
    public List<Line> lines() {
        return thread(0);
    }

    public List<Line> thread(long parent) {
        return withReplies().stream()
                .filter(line -> item(line.serial).thread() == parent)
                .toList();
    }

    public List<Line> withReplies() {
        return channel.readable().entrySet().stream()
                .filter(each -> each.getValue().change().isEmpty())
                .map(each -> line(each.getKey(), each.getValue()))
                .toList();
    }

    /** The messages that have ever had a reply, including those that are gone. */
    public List<Long> parents() {
        return channel.assigned().values().stream()
                .map(Item::thread)
                .filter(parent -> parent != 0)
                .distinct()
                .toList();
    }

    /** Whether another user's message mentions this one in its present text. */
    boolean mentions(Line line) {
        Mentions named = channel.readable().values().stream()
                .filter(item -> item.is(Change.Kind.EDIT) && item.target() == line.serial)
                .reduce(item(line.serial), (older, newer) -> newer)
                .mentions();
        return !line.author.equals(user) && (named.everybody() || named.users().contains(user));
    }

    private Item item(long serial) {
        return Objects.requireNonNull(channel.readable().get(serial));
    }

    public long read() {
        return channel.readable().values().stream()
                .filter(item -> item.is(Change.Kind.READ) && item.user().equals(user))
                .mapToLong(Item::target)
                .max()
                .orElse(0);
    }

    public long unread() {
        return channel.readable().tailMap(read(), false).values().stream()
                .filter(item -> item.change().isEmpty()
                        && item.thread() == 0
                        && !item.user().equals(user))
                .count();
    }

    /** The messages that have ever had a reaction, including those that are gone. */
    public List<Long> reactionTargets() {
        return channel.assigned().values().stream()
                .filter(item -> item.is(Change.Kind.REACT))
                .map(Item::target)
                .distinct()
                .toList();
    }

    /** The users whose reaction to a message holds, oldest first. */
    public List<String> whoReacted(long serial) {
        List<String> users = new ArrayList<>();
        for (Item item : channel.readable().values()) {
            if (item.target() == serial && item.is(Change.Kind.REACT, Change.Kind.UNREACT)) {
                users.remove(item.user());
                if (item.is(Change.Kind.REACT)) {
                    users.add(item.user());
                }
            }
        }
        return users;
    }

    private Line line(long serial, Item original) {
        String text = original.payload();
        long version = serial;
        Optional<String> editor = Optional.empty();
        for (Map.Entry<Long, Item> each : channel.readable().entrySet()) {
            Item item = each.getValue();
            if (item.target() != serial) {
                continue;
            }
            if (item.hasPayload()) {
                text = (item.is(Change.Kind.APPEND) ? text : "") + item.payload();
                version = each.getKey();
                editor = item.is(Change.Kind.EDIT) ? Optional.of(item.user()) : editor;
            }
        }
        List<String> reacted = whoReacted(serial);
        return new Line(serial, version, text, reacted.size(), reacted.contains(user), original.user(), editor);
    }
}

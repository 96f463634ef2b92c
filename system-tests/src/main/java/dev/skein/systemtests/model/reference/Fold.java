package dev.skein.systemtests.model.reference;

import dev.skein.client.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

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

    public List<Line> lines() {
        return channel.readable().entrySet().stream()
                .filter(each -> each.getValue().change().isEmpty())
                .map(each -> line(each.getKey(), each.getValue()))
                .toList();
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
                .filter(item -> item.change().isEmpty() && !item.user().equals(user))
                .count();
    }

    private Line line(long serial, Item original) {
        String text = original.payload();
        long version = serial;
        Optional<String> editor = Optional.empty();
        Set<String> reacted = new HashSet<>();
        for (Map.Entry<Long, Item> each : channel.readable().entrySet()) {
            Item item = each.getValue();
            if (item.target() != serial) {
                continue;
            }
            if (item.hasPayload()) {
                text = (item.is(Change.Kind.APPEND) ? text : "") + item.payload();
                version = each.getKey();
                editor = item.is(Change.Kind.EDIT) ? Optional.of(item.user()) : editor;
            } else if (item.is(Change.Kind.REACT)) {
                reacted.add(item.user());
            } else if (item.is(Change.Kind.UNREACT)) {
                reacted.remove(item.user());
            }
        }
        return new Line(serial, version, text, reacted.size(), reacted.contains(user), original.user(), editor);
    }
}

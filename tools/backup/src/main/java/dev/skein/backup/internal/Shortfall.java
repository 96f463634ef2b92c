package dev.skein.backup.internal;

import dev.skein.core.text.Printable;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Counts the messages that a note is about, and keeps a few of their channels as examples. */
final class Shortfall {

    private static final int EXAMPLES_MAX = 5;

    private final Set<String> channels = new TreeSet<>();
    private boolean more;
    private long messages;

    void add(String channel, long count) {
        if (count > 0) {
            messages += count;
            if (channels.size() < EXAMPLES_MAX) {
                channels.add(channel);
            }
            more |= !channels.contains(channel);
        }
    }

    /** Nothing if no message was counted. */
    Stream<String> note(String text) {
        String where = channels.stream().map(Printable::excerpt).collect(Collectors.joining(", "));
        return messages == 0
                ? Stream.empty()
                : Stream.of(text + " (" + messages + " in " + where + (more ? " and other channels)" : ")"));
    }
}

package dev.skein.server.access;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A read of many channels, of which some may be refused. It fails only if all are. Used by one thread at a time.
 *
 * @param <E> the front end's type of error
 */
public final class PartialRead<E> {

    private final List<String> channels;
    private final Map<String, E> refused = new HashMap<>();

    public PartialRead(List<String> channels) {
        this.channels = channels;
    }

    /** Refuses the remaining channels for which a check returns an error. */
    public void check(Function<String, @Nullable E> check) {
        for (String channel : remaining()) {
            E error = check.apply(channel);
            if (error != null) {
                refuse(channel, error);
            }
        }
    }

    public void refuse(String channel, E error) {
        refused.putIfAbsent(channel, error);
    }

    /** The channels that are not refused, in order. */
    public List<String> remaining() {
        return channels.stream().filter(each -> !refused.containsKey(each)).toList();
    }

    /** The first channel's error if none remains, and otherwise null. */
    public @Nullable E failure() {
        return refused.isEmpty() || !remaining().isEmpty() ? null : refused.get(channels.get(0));
    }

    /** A result for each channel, from those of the remaining ones. */
    public <R> List<R> merge(List<R> ofRemaining, BiFunction<String, E, R> ofRefused) {
        List<R> all = new ArrayList<>();
        Iterator<R> read = ofRemaining.iterator();
        for (String channel : channels) {
            E error = refused.get(channel);
            all.add(error == null ? read.next() : ofRefused.apply(channel, error));
        }
        return all;
    }
}

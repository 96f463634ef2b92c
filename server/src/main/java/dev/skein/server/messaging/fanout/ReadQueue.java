package dev.skein.server.messaging.fanout;

import dev.skein.core.ShardId;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Readers that wait for the store, served one shard at a time. A shard's channels share log entries, so neighbouring
 * reads find them in memory. A reader that arrives during its shard's turn waits for the next one, so none starves.
 * Owned by one loop.
 */
final class ReadQueue<T> {

    private final Function<T, ShardId> shardOf;
    private final Map<ShardId, Set<T>> later = new LinkedHashMap<>();
    private Set<T> turn = new LinkedHashSet<>();

    ReadQueue(Function<T, ShardId> shardOf) {
        this.shardOf = shardOf;
    }

    boolean isEmpty() {
        return turn.isEmpty() && later.isEmpty();
    }

    /** A reader that waits already keeps its place. */
    void add(T reader) {
        if (!turn.contains(reader)) {
            later.computeIfAbsent(shardOf.apply(reader), shard -> new LinkedHashSet<>())
                    .add(reader);
        }
    }

    void remove(T reader) {
        turn.remove(reader);
        later.computeIfPresent(shardOf.apply(reader), (shard, readers) -> {
            readers.remove(reader);
            return readers.isEmpty() ? null : readers;
        });
    }

    /** Removes the next reader from a queue that is not empty. */
    T take() {
        if (turn.isEmpty()) {
            turn = takeFirst(later.values());
        }
        return takeFirst(turn);
    }

    void clear() {
        turn.clear();
        later.clear();
    }

    private static <E> E takeFirst(Iterable<E> elements) {
        Iterator<E> iterator = elements.iterator();
        E first = iterator.next();
        iterator.remove();
        return first;
    }
}

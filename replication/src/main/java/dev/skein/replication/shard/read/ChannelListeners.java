package dev.skein.replication.shard.read;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listeners for events of type {@code E}, by channel {@code K}. Thread-safe; one thread delivers at a time. */
public final class ChannelListeners<K, E> {

    private static final Logger LOG = LoggerFactory.getLogger(ChannelListeners.class);

    private final Map<K, List<Registration>> byChannel = new ConcurrentHashMap<>();

    public synchronized Registration add(K channel, Consumer<E> onEvent, Runnable onLost) {
        Registration added = new Registration(channel, onEvent, onLost);
        byChannel.merge(
                channel,
                List.of(added),
                (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
        return added;
    }

    public boolean isEmpty() {
        return byChannel.isEmpty();
    }

    /** The channel's present listeners, as an immutable list. */
    public List<Registration> of(K channel) {
        return byChannel.getOrDefault(channel, List.of());
    }

    /** Removes all listeners and tells each that it has lost track. */
    public void loseAll() {
        List<Registration> all;
        synchronized (this) {
            all = byChannel.values().stream().flatMap(List::stream).toList();
            byChannel.clear();
        }
        all.forEach(Registration::lost);
    }

    /** One listener. If it throws, it is removed and told that it has lost track: it must not stop the shard. */
    public final class Registration {

        private final K channel;
        private final Consumer<E> onEvent;
        private final Runnable onLost;
        private volatile boolean closed;

        private Registration(K channel, Consumer<E> onEvent, Runnable onLost) {
            this.channel = channel;
            this.onEvent = onEvent;
            this.onLost = onLost;
        }

        public void deliver(E event) {
            try {
                if (!closed) {
                    onEvent.accept(event);
                }
            } catch (RuntimeException e) {
                LOG.warn("a listener of {} failed and was removed", channel, e);
                lost();
            }
        }

        /** Waits neither for the monitor nor for a delivery in progress, so event loops may call it. */
        public void close() {
            closed = true;
            byChannel.computeIfPresent(channel, (same, all) -> {
                List<Registration> rest =
                        all.stream().filter(other -> other != this).toList();
                return rest.isEmpty() ? null : rest;
            });
        }

        private void lost() {
            try {
                if (!closed) {
                    close();
                    onLost.run();
                }
            } catch (RuntimeException e) {
                LOG.warn("a listener of {} failed while it was being detached", channel, e);
            }
        }
    }
}

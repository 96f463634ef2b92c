package dev.skein.replication.shard.read;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.replication.ShardScanner;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Who waits for messages of which pattern in one shard. Thread-safe; only the apply thread reports messages. */
final class PatternWatches {

    private static final Logger LOG = LoggerFactory.getLogger(PatternWatches.class);

    /** Beyond this many comparisons for a batch, all are woken: the apply thread must not do the readers' work. */
    private static final long COMPARISONS_MAX = 65_536;

    private final Map<String, Watched> byPattern = new ConcurrentHashMap<>();

    boolean isEmpty() {
        return byPattern.isEmpty();
    }

    ShardScanner.Watch add(ChannelPattern pattern, ShardScanner.Listener listener) {
        Watch watch = new Watch(pattern.toString(), listener);
        byPattern.compute(watch.pattern, (text, known) -> {
            Watched watched = known == null ? new Watched(pattern) : known;
            watched.watches.add(watch);
            return watched;
        });
        return watch;
    }

    /** These messages have become visible. */
    void appended(List<TailSlice> slices) {
        boolean wakeAll = (long) slices.size() * byPattern.size() > COMPARISONS_MAX;
        for (Watched watched : byPattern.values()) {
            if (wakeAll || watched.matchesAny(slices)) {
                watched.tell(ShardScanner.Listener::appended);
            }
        }
    }

    /** These messages were deleted or superseded. */
    void removed(String channel, HistoryGap gap) {
        for (Watched watched : byPattern.values()) {
            if (watched.pattern.covers(channel)) {
                watched.tell(listener -> listener.removed(channel, gap.getFirstSerial(), gap.getLastSerial()));
            }
        }
    }

    /** Ends all watches. */
    void loseAll() {
        byPattern.values().stream()
                .flatMap(watched -> watched.watches.stream())
                .toList()
                .forEach(Watch::lose);
    }

    private static final class Watched {

        private final ChannelPattern pattern;
        private final byte[] prefix;
        private final Set<Watch> watches = ConcurrentHashMap.newKeySet();

        Watched(ChannelPattern pattern) {
            this.pattern = pattern;
            this.prefix = pattern.prefix().getBytes(StandardCharsets.UTF_8);
        }

        boolean matchesAny(List<TailSlice> slices) {
            for (TailSlice slice : slices) {
                if (!slice.section().ephemeral() && slice.matches(prefix, pattern.isPrefix())) {
                    return true;
                }
            }
            return false;
        }

        void tell(Consumer<ShardScanner.Listener> event) {
            watches.forEach(watch -> watch.tell(event));
        }
    }

    /** A listener that throws loses its watch: it must not stop the shard. */
    private final class Watch implements ShardScanner.Watch {

        private final String pattern;
        private final ShardScanner.Listener listener;
        private final AtomicBoolean open = new AtomicBoolean(true);

        Watch(String pattern, ShardScanner.Listener listener) {
            this.pattern = pattern;
            this.listener = listener;
        }

        void tell(Consumer<ShardScanner.Listener> event) {
            try {
                if (open.get()) {
                    event.accept(listener);
                }
            } catch (RuntimeException e) {
                LOG.warn("a listener of {} failed and was removed", pattern, e);
                lose();
            }
        }

        void lose() {
            try {
                if (remove()) {
                    listener.lost();
                }
            } catch (RuntimeException e) {
                LOG.warn("a listener of {} failed while it was being detached", pattern, e);
            }
        }

        @Override
        public void close() {
            remove();
        }

        private boolean remove() {
            byPattern.computeIfPresent(pattern, (text, watched) -> {
                watched.watches.remove(this);
                return watched.watches.isEmpty() ? null : watched;
            });
            return open.getAndSet(false);
        }
    }
}

package dev.skein.server.messaging.presence;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.presence.PresenceEvent;
import dev.skein.replication.presence.ShardPresence;
import dev.skein.server.messaging.source.ChannelSource;
import dev.skein.server.messaging.source.Sources;
import dev.skein.server.runtime.loop.Loop;
import dev.skein.server.runtime.loop.Loops;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Who comes and goes, for all of this node's subscribers of a channel: one watch of the nearest replica each. When that is lost, another is
 * begun; what happened between isn't told, only that it was missed. Thread-safe; a channel's state belongs to its loop.
 */
public final class MemberFeeds {

    private static final long RETRY_MILLIS = 300;

    /** Joins and leaves per second for a thinned listener. */
    private static final int THINNED_MAX = 10;

    private static final int THINNED_OF_USER_MAX = 2;

    /** Hears who comes and goes. */
    @FunctionalInterface
    public interface Listener {

        void changed(List<PresenceEvent> events);

        /** From now on everything is told. Comes before the first change, and again each time that something was missed. */
        default void begins() {}

        /** Whether it wants only a few events per second, however many there are. The result must not change. */
        default boolean isThinned() {
            return false;
        }
    }

    private final Sources sources;
    private final Loops loops;
    private final TimeSource time;

    /** By loop, so that only that loop touches it. */
    private final Map<Loop, Map<String, Feed>> feeds = new HashMap<>();

    MemberFeeds(Sources sources, Loops loops, TimeSource time) {
        this.time = time;
        this.sources = sources;
        this.loops = loops;
        loops.all().forEach(loop -> feeds.put(loop, new HashMap<>()));
    }

    /**
     * Tells from now on who comes and goes.
     *
     * @param listener called on the loop
     * @return ends it
     */
    Runnable watch(ShardId shard, String channel, Loop loop, Listener listener) {
        Loop home = loops.of(channel.hashCode());
        Map<String, Feed> mine = Objects.requireNonNull(feeds.get(home));
        Watcher watcher = new Watcher(loop, listener);
        // A namespace that is created again may put the channel into another shard.
        String key = shard + " " + channel;
        home.execute(() -> mine.computeIfAbsent(key, absent -> new Feed(shard, channel, home))
                .add(watcher));
        return () -> {
            watcher.closed = true;
            home.execute(() -> {
                Feed feed = mine.get(key);
                if (feed != null && feed.remove(watcher)) {
                    mine.remove(key);
                }
            });
        };
    }

    private static final class Watcher {

        private final Loop loop;
        private final Listener listener;
        private volatile boolean closed;

        Watcher(Loop loop, Listener listener) {
            this.loop = loop;
            this.listener = listener;
        }

        void begins() {
            tell(Listener::begins);
        }

        void changed(List<PresenceEvent> events) {
            tell(told -> told.changed(events));
        }

        private void tell(Consumer<Listener> word) {
            loop.execute(() -> {
                if (!closed) {
                    word.accept(listener);
                }
            });
        }
    }

    /** One channel. Owned by its loop. */
    private final class Feed {

        private final ShardId shard;
        private final String channel;
        private final Loop home;
        private final Set<Watcher> watchers = new LinkedHashSet<>();

        /** Those of them that get every event. */
        private final Set<Watcher> unthinned = new LinkedHashSet<>();

        private long second;
        private final Multiset<String> passedInSecond = HashMultiset.create(0);
        private ChannelSource.@Nullable Follow upstream;
        private int attempt;
        private boolean stands;
        private boolean ended;

        Feed(ShardId shard, String channel, Loop home) {
            this.shard = shard;
            this.channel = channel;
            this.home = home;
        }

        void add(Watcher watcher) {
            watchers.add(watcher);
            if (!watcher.listener.isThinned()) {
                unthinned.add(watcher);
            }
            if (watchers.size() == 1) {
                connect();
            } else if (stands) {
                watcher.begins();
            }
        }

        /** Whether nobody is left. */
        boolean remove(Watcher watcher) {
            watchers.remove(watcher);
            unthinned.remove(watcher);
            ended = watchers.isEmpty();
            if (ended && upstream != null) {
                upstream.close();
            }
            return ended;
        }

        private void connect() {
            if (ended) {
                return;
            }
            int mine = ++attempt;
            List<ChannelSource> candidates = sources.of(shard);
            try {
                upstream = candidates.isEmpty()
                        ? null
                        : candidates.get((mine - 1) % candidates.size()).watch(channel, listener(mine));
            } catch (ReplicationException refused) {
                upstream = null;
            }
            if (upstream == null) {
                home.schedule(RETRY_MILLIS, this::connect);
            }
        }

        private ShardPresence.Listener listener(int mine) {
            return new ShardPresence.Listener() {
                @Override
                public void changed(List<PresenceEvent> events) {
                    home.execute(() -> {
                        if (mine == attempt && !ended) {
                            heard(events);
                        }
                    });
                }

                @Override
                public void lost() {
                    home.execute(() -> {
                        if (mine == attempt) {
                            stands = false;
                            home.schedule(RETRY_MILLIS, () -> again(mine));
                        }
                    });
                }
            };
        }

        private void again(int lost) {
            if (lost == attempt) {
                connect();
            }
        }

        private void heard(List<PresenceEvent> events) {
            if (!stands) {
                stands = true;
                watchers.forEach(Watcher::begins);
            }
            List<PresenceEvent> few = thinned(events);
            if (!few.isEmpty()) {
                watchers.forEach(watcher -> watcher.changed(watcher.listener.isThinned() ? few : events));
            } else if (!events.isEmpty()) {
                unthinned.forEach(watcher -> watcher.changed(events));
            }
        }

        private List<PresenceEvent> thinned(List<PresenceEvent> events) {
            long now = TimeUnit.NANOSECONDS.toSeconds(time.nanoTime());
            if (now != second) {
                second = now;
                passedInSecond.clear();
            }
            List<PresenceEvent> few = new ArrayList<>(0);
            for (PresenceEvent event : events) {
                String user = event.member().user();
                if (event.kind() != PresenceEvent.Kind.UPDATED
                        && passedInSecond.size() < THINNED_MAX
                        && passedInSecond.count(user) < THINNED_OF_USER_MAX) {
                    passedInSecond.add(user);
                    few.add(event);
                }
            }
            return few;
        }
    }
}

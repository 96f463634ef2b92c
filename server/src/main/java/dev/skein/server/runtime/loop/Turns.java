package dev.skein.server.runtime.loop;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * A fair semaphore for each key, for work on event loops. Work beyond the limit is delayed, because a client that is
 * refused can ask again at once. The callers bound how much may wait. Thread-safe.
 */
public final class Turns<K> {

    private final int runningMax;
    private final Map<K, Line> lines = new HashMap<>();

    private final class Line {
        final Set<Turn> waiting = new LinkedHashSet<>();
        int running;
    }

    /** One piece of work. Owned by its loop. */
    public final class Turn {
        private final K key;
        private final Loop loop;
        private Runnable work = () -> {};
        private boolean ended;

        private Turn(K key, Loop loop) {
            this.key = key;
            this.loop = loop;
        }

        /** Runs the work in a later task of the loop, after that of the key's earlier turns has started there. */
        public void begin(Runnable work) {
            this.work = work;
            enter(this);
        }

        /** The work is done, or no longer wanted. Call it after {@link #begin}; a second call has no effect. */
        public void end() {
            if (!ended) {
                ended = true;
                leave(this);
            }
        }

        private void run() {
            if (!ended) {
                work.run();
            }
        }
    }

    public Turns(int runningMax) {
        this.runningMax = runningMax;
    }

    public Turn of(K key, Loop loop) {
        return new Turn(key, loop);
    }

    private synchronized void enter(Turn turn) {
        Line line = lines.computeIfAbsent(turn.key, first -> new Line());
        line.waiting.add(turn);
        grant(line);
    }

    private synchronized void leave(Turn turn) {
        lines.computeIfPresent(turn.key, (key, line) -> {
            if (!line.waiting.remove(turn)) {
                line.running--;
                grant(line);
            }
            return line.running == 0 ? null : line;
        });
    }

    /** Under the lock, so that turns reach a loop in their order. */
    private void grant(Line line) {
        if (line.running < runningMax && !line.waiting.isEmpty()) {
            Turn next = line.waiting.iterator().next();
            line.waiting.remove(next);
            line.running++;
            next.loop.execute(next::run);
        }
    }
}

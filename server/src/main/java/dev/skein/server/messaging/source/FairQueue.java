package dev.skein.server.messaging.source;

import dev.skein.server.access.Caller;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A bounded round-robin queue of reads, or of a hook's requests. Each user gets one turn in a round, and services
 * together get every second turn. Not thread-safe.
 */
public final class FairQueue<T> {
    private final int queuedMax;
    private final int runningPerUserMax;
    private final Line<T> services = new Line<>();

    /** The users with a queued or running read, by share. */
    private final Map<Long, Line<T>> users = new HashMap<>();

    /** Those of them who may start a read, in the order of their turns. */
    private final Set<Line<T>> round = new LinkedHashSet<>();

    private boolean servicesAreNext;
    private int queued;

    private static final class Line<T> {
        final ArrayDeque<T> reads = new ArrayDeque<>(2);
        int running;
    }

    public FairQueue(int queuedMax, int runningPerUserMax) {
        this.queuedMax = queuedMax;
        this.runningPerUserMax = runningPerUserMax;
    }

    int queued() {
        return queued;
    }

    /** Whether reads of this user are queued. */
    boolean hasBacklog(long share) {
        Line<T> line = users.get(share);
        return line != null && !line.reads.isEmpty();
    }

    /** Queues a read. Beyond the limit, it removes and returns the newest read of the longest line. */
    public @Nullable T add(long share, T read) {
        line(share).reads.add(read);
        update(share);
        if (++queued <= queuedMax) {
            return null;
        }
        long heaviest = heaviest(share);
        T dropped = line(heaviest).reads.removeLast();
        queued--;
        update(heaviest);
        return dropped;
    }

    /** The read whose turn it is; {@link #finished} must follow. Null if none may start now. */
    public @Nullable T next() {
        boolean ofServices = round.isEmpty() || (servicesAreNext && !services.reads.isEmpty());
        Line<T> line = ofServices ? services : round.iterator().next();
        T read = line.reads.poll();
        if (read != null) {
            servicesAreNext = !ofServices;
            queued--;
            line.running++;
            if (round.remove(line) && mayStart(line)) {
                round.add(line);
            }
        }
        return read;
    }

    /** A turn has ended. What remains of its read, if anything, gets the next turn of that share. */
    public void finished(long share, @Nullable T rest) {
        Line<T> line = line(share);
        line.running--;
        if (rest != null) {
            line.reads.addFirst(rest);
            queued++;
        }
        update(share);
    }

    /** Among equals, it is the given one. */
    private long heaviest(long share) {
        long heaviest = services.reads.size() > line(share).reads.size() ? Caller.SERVICE_SHARE : share;
        int length = line(heaviest).reads.size();
        for (Map.Entry<Long, Line<T>> user : users.entrySet()) {
            if (user.getValue().reads.size() > length) {
                heaviest = user.getKey();
                length = user.getValue().reads.size();
            }
        }
        return heaviest;
    }

    private Line<T> line(long share) {
        return share == Caller.SERVICE_SHARE ? services : users.computeIfAbsent(share, first -> new Line<>());
    }

    private void update(long share) {
        Line<T> line = users.get(share);
        if (line == null) {
            return;
        }
        if (mayStart(line)) {
            round.add(line);
        } else {
            round.remove(line);
        }
        if (line.reads.isEmpty() && line.running == 0) {
            users.remove(share);
        }
    }

    private boolean mayStart(Line<T> line) {
        return !line.reads.isEmpty() && line.running < runningPerUserMax;
    }
}

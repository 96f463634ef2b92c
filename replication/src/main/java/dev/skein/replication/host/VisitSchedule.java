package dev.skein.replication.host;

import dev.skein.replication.group.Activity;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Chooses the replicas that a tick of the host visits: the active ones, and every {@link Activity#REST_MILLIS} all. A
 * tick so costs nothing for a sleeping shard. Owned by the host thread; replicas wake from any thread.
 */
final class VisitSchedule<R> {

    private final Map<R, Activity> all = new LinkedHashMap<>();
    private final Set<R> active = new LinkedHashSet<>();
    private final Queue<R> woken = new ConcurrentLinkedQueue<>();
    private List<?> conditions = List.of();
    private long period;
    private long revision;
    private volatile OptionalLong resting = OptionalLong.empty();

    void add(R replica, Activity activity) {
        resting = OptionalLong.empty();
        all.put(replica, activity);
        active.add(replica);
        activity.whenWoken(() -> woken.add(replica));
    }

    void remove(R replica) {
        resting = OptionalLong.empty();
        all.remove(replica);
    }

    /** See {@link dev.skein.replication.Replication#restingRevision}. Any thread. */
    OptionalLong restingRevision() {
        return woken.isEmpty() ? resting : OptionalLong.empty();
    }

    /**
     * The replicas to visit now.
     *
     * @param present what the maintenance of every replica depends on; a change wakes all of them
     */
    List<R> due(List<?> present, long wallMillis) {
        if (!present.equals(conditions)) {
            conditions = present;
            all.values().forEach(Activity::note);
        }
        for (R replica = woken.poll(); replica != null; replica = woken.poll()) {
            resting = OptionalLong.empty();
            active.add(replica);
        }
        active.removeIf(replica -> !all.containsKey(replica) || all.get(replica).isResting());
        long before = period;
        period = wallMillis / Activity.REST_MILLIS;
        if (active.isEmpty() && (resting.isEmpty() || period != before)) {
            resting = OptionalLong.of(++revision);
        }
        return List.copyOf(period == before ? active : all.keySet());
    }
}

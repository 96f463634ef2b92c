package dev.skein.replication.shard.room;

import dev.skein.core.TimeSource;
import dev.skein.proto.node.v1.ActivityQuery;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.RoomActivity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Which rooms the latest entries have changed, for the nodes that keep users' lists current. Positions are Raft
 * indexes, so a node can continue at another replica. Nothing is kept while nobody asks. Thread-safe.
 */
public final class RecentActivity {

    /** Reached: the oldest go, and a node that has not read them reads its users' lists again. */
    static final int KEPT_MAX = 16_384;

    private static final long WATCHED_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Batch(long index, List<RoomActivity> activity) {}

    private final TimeSource time;
    private final Deque<Batch> batches = new ArrayDeque<>(0);
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>(0);
    private int kept;
    private long epoch;
    private long index;

    /** All activity after this index is kept. */
    private long completeAfter;

    private volatile boolean asked;
    private volatile long askedNanos;

    public RecentActivity(TimeSource time) {
        this.time = time;
    }

    /**
     * The state has become visible up to an index.
     *
     * @param continues false if it was replaced, or the activity is not all that has changed
     */
    public void applied(long appliedEpoch, long appliedIndex, List<RoomActivity> activity, boolean continues) {
        List<CompletableFuture<Void>> woken = List.of();
        synchronized (this) {
            boolean complete = continues && appliedEpoch == epoch && isWatched();
            epoch = appliedEpoch;
            index = appliedIndex;
            if (!activity.isEmpty()) {
                batches.add(new Batch(index, activity));
                kept += activity.size();
            }
            while (kept > (complete ? KEPT_MAX : 0)) {
                Batch oldest = batches.remove();
                kept -= oldest.activity.size();
                completeAfter = oldest.index;
            }
            completeAfter = continues ? completeAfter : index;
            if (!waiting.isEmpty() && !(complete && activity.isEmpty())) {
                woken = List.copyOf(waiting);
                waiting.clear();
            }
        }
        woken.forEach(each -> each.complete(null));
    }

    /** Whether a node has asked lately. Takes no lock. */
    public boolean isWatched() {
        return asked && time.nanoTime() - askedNanos < WATCHED_NANOS;
    }

    /** Completes when {@link #read} has news, perhaps on the apply thread. Complete it to stop waiting. */
    public synchronized CompletableFuture<Void> await(ActivityQuery query) {
        askedNanos = time.nanoTime();
        asked = true;
        CompletableFuture<Void> news = new CompletableFuture<>();
        if (isMissed(query) || (!batches.isEmpty() && batches.getLast().index > query.getAfterIndex())) {
            news.complete(null);
        } else {
            waiting.removeIf(CompletableFuture::isDone);
            waiting.add(news);
        }
        return news;
    }

    /** The activity after a position. A replica that is behind it returns the same position. */
    public synchronized ReadRoomsResponse read(ActivityQuery query) {
        ReadRoomsResponse.Builder response = ReadRoomsResponse.newBuilder().setEpoch(epoch);
        if (isMissed(query)) {
            return response.setIndex(index).setMissed(true).build();
        }
        Set<RoomActivity> distinct = new HashSet<>();
        for (Iterator<Batch> newestFirst = batches.descendingIterator(); newestFirst.hasNext(); ) {
            Batch batch = newestFirst.next();
            if (batch.index <= query.getAfterIndex()) {
                break;
            }
            distinct.addAll(batch.activity);
        }
        return response.setIndex(Math.max(index, query.getAfterIndex()))
                .addAllActivity(distinct)
                .build();
    }

    private boolean isMissed(ActivityQuery query) {
        return query.getEpoch() != epoch || query.getAfterIndex() < completeAfter;
    }
}

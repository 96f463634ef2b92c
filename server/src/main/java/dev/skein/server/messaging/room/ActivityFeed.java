package dev.skein.server.messaging.room;

import dev.skein.core.ShardId;
import dev.skein.proto.node.v1.ActivityQuery;
import dev.skein.proto.node.v1.ReadRoomsRequest;
import dev.skein.proto.node.v1.ReadRoomsResponse;
import dev.skein.proto.node.v1.RoomActivity;
import dev.skein.server.peer.Requester;
import dev.skein.server.peer.locate.NamespaceFacts;
import dev.skein.server.runtime.loop.Loop;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Learns which rooms of a namespace change, by one long poll for each shard, however many lists are kept current here.
 * Owned by the loop of the lists.
 */
final class ActivityFeed {

    /** Between a response and the next poll, so that a busy shard reports each room once for many messages. */
    private static final long PAUSE_MILLIS = 100;

    private static final long RETRY_MILLIS = 1_000;

    /** Told on the loop. */
    interface Listener {

        void changed(List<RoomActivity> activity);

        /** Activity may have been missed, or every shard has been asked for the first time. */
        void restarted();

        void shardFailed();

        void namespaceDeleted();
    }

    /** How far a shard's activity has been reported. */
    private record Mark(long epoch, long index, boolean available) {}

    private final RoomReads reads;
    private final NamespaceFacts namespace;
    private final Loop loop;
    private final Listener listener;

    /** Null until a shard's first poll has ended. */
    private final @Nullable Mark[] marks;

    private int unasked;
    private boolean closed;

    ActivityFeed(RoomReads reads, NamespaceFacts namespace, Loop loop, Listener listener) {
        this.reads = reads;
        this.namespace = namespace;
        this.loop = loop;
        this.listener = listener;
        this.marks = new Mark[namespace.shards()];
        this.unasked = marks.length;
    }

    void start() {
        IntStream.range(0, marks.length).forEach(this::poll);
    }

    boolean isStarted() {
        return unasked == 0;
    }

    boolean lacksShards() {
        return Arrays.stream(marks).anyMatch(mark -> mark == null || !mark.available);
    }

    /** Makes reads include all that has been reported so far. The result may be used on any thread. */
    ListReader.Freshness freshness() {
        @Nullable Mark[] reported = marks.clone();
        return new ListReader.Freshness() {
            @Override
            public boolean isAvailable(int shard) {
                Mark mark = reported[shard];
                return mark != null && mark.available;
            }

            @Override
            public boolean suffices(int shard, ReadRoomsResponse response) {
                Mark mark = reported[shard];
                return mark != null && mark.epoch == response.getEpoch() && mark.index <= response.getIndex();
            }
        };
    }

    void close() {
        closed = true;
    }

    private void poll(int shard) {
        if (closed) {
            return;
        }
        if (!reads.shards().exists(namespace.name(), namespace.epoch())) {
            listener.namespaceDeleted();
            return;
        }
        Mark mark = marks[shard];
        ActivityQuery.Builder query = ActivityQuery.newBuilder();
        if (mark != null) {
            query.setEpoch(mark.epoch).setAfterIndex(mark.index);
        }
        var _ = reads.source()
                .read(
                        new ShardId(namespace.name(), shard),
                        ReadRoomsRequest.newBuilder().setActivity(query),
                        Requester.NODE)
                .whenComplete((response, failure) -> loop.execute(() -> polled(shard, response)));
    }

    private void polled(int shard, @Nullable ReadRoomsResponse response) {
        if (closed) {
            return;
        }
        Mark before = marks[shard];
        marks[shard] =
                response == null ? new Mark(0, 0, false) : new Mark(response.getEpoch(), response.getIndex(), true);
        unasked -= before == null ? 1 : 0;
        loop.schedule(response == null ? RETRY_MILLIS : PAUSE_MILLIS, () -> poll(shard));
        if (!isStarted()) {
            return;
        }
        if (before == null || (response != null && (response.getMissed() || !before.available))) {
            listener.restarted();
        } else if (response != null) {
            listener.changed(response.getActivityList());
        } else if (before.available) {
            listener.shardFailed();
        }
    }
}

package dev.skein.server.messaging.room;

import com.google.common.collect.Streams;
import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.runtime.loop.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** What one client has yet to learn about its user's list. Owned by the loop of the lists, except for sending. */
final class RoomListWatch {

    /** With more changed rooms waiting, the first page is quicker than their entries. */
    static final int BACKLOG_ROOMS = 256;

    /** Changed rooms that wait for a page's turn. Reached: further ones are dropped, and that page must be sent. */
    static final int CHANGED_MAX = 16_384;

    private static final int ROOMS_PER_UPDATE = 50;

    /** Of an update's rooms, so many can go ahead of those that changed earlier. */
    private static final int PREFERRED_PER_UPDATE = 25;

    /** So can this many that changed last, which lead the user's list. */
    private static final int NEWEST_PER_UPDATE = 15;

    private static final long READY_POLL_MILLIS = 100;

    final int limit;
    boolean needsPage = true;
    boolean needsPartial;

    /** An update has not been written yet, or the pause after it lasts. */
    boolean sending;

    private final Loop clientLoop;
    private final RoomListSink sink;
    private final Set<String> changed = new LinkedHashSet<>(0);

    private boolean dropped;

    /** Owned by the client's loop. */
    private boolean closed;

    RoomListWatch(int limit, Loop clientLoop, RoomListSink sink) {
        this.limit = limit;
        this.clientLoop = clientLoop;
        this.sink = sink;
    }

    void changed(String channel) {
        if (changed.size() == CHANGED_MAX) {
            needsPage = true;
            dropped = true;
        } else {
            changed.add(channel);
        }
    }

    boolean hasBacklog() {
        return changed.size() > BACKLOG_ROOMS;
    }

    boolean hasUpdate() {
        return needsPartial || !changed.isEmpty();
    }

    boolean hasWork() {
        return !sending && (needsPage || hasUpdate());
    }

    /** A page is about to be read, which includes all changes so far. Returns whether there were any. */
    boolean beginPage() {
        boolean any = dropped || !changed.isEmpty();
        dropped = false;
        needsPage = false;
        needsPartial = false;
        changed.clear();
        return any;
    }

    List<String> takeChanged(Predicate<String> preferred) {
        int older = changed.size() > ROOMS_PER_UPDATE ? changed.size() - NEWEST_PER_UPDATE : changed.size();
        List<String> taken = Streams.concat(
                        changed.stream().filter(preferred).limit(PREFERRED_PER_UPDATE),
                        changed.stream().skip(older),
                        changed.stream().limit(ROOMS_PER_UPDATE))
                .distinct()
                .limit(ROOMS_PER_UPDATE)
                .toList();
        taken.forEach(changed::remove);
        needsPartial = false;
        return taken;
    }

    /** Writes an update once the client takes it, and then runs the callback on the client's loop. */
    void send(RoomListUpdate update, Runnable sent) {
        clientLoop.execute(() -> write(update, sent));
    }

    void end(Error error) {
        clientLoop.execute(() -> {
            if (!closed) {
                closed = true;
                sink.ended(error);
            }
        });
    }

    /** On the client's loop: the sink is told nothing more. */
    void close() {
        closed = true;
    }

    private void write(RoomListUpdate update, Runnable sent) {
        if (closed) {
            return;
        }
        if (sink.isReady()) {
            sink.update(update);
            sent.run();
        } else {
            clientLoop.schedule(READY_POLL_MILLIS, () -> write(update, sent));
        }
    }
}

package dev.skein.server.messaging.room;

import dev.skein.proto.client.v1.RoomListUpdate;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.runtime.loop.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** What one client has yet to learn about its user's list. Owned by the loop of the lists, except for sending. */
final class RoomListWatch {

    /** Changed rooms that wait. Reached: the client gets the first page again instead. */
    private static final int CHANGED_MAX = 256;

    private static final int ROOMS_PER_UPDATE = 50;
    private static final long READY_POLL_MILLIS = 100;

    final int limit;
    boolean needsPage = true;
    boolean needsPartial;

    /** An update has not been written yet, or the pause after it lasts. */
    boolean sending;

    private final Loop clientLoop;
    private final RoomListSink sink;
    private final Set<String> changed = new LinkedHashSet<>(0);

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
        } else {
            changed.add(channel);
        }
    }

    boolean hasWork() {
        return !sending && (needsPage || needsPartial || !changed.isEmpty());
    }

    /** A page is about to be read, which includes all changes so far. Returns whether there were any. */
    boolean beginPage() {
        boolean any = !changed.isEmpty();
        needsPage = false;
        needsPartial = false;
        changed.clear();
        return any;
    }

    List<String> takeChanged() {
        List<String> taken = changed.stream().limit(ROOMS_PER_UPDATE).toList();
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

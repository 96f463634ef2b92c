package dev.skein.client.internal.rooms;

import dev.skein.client.RoomListListener;
import dev.skein.client.RoomListWatch;
import dev.skein.client.SkeinException;
import dev.skein.client.internal.pattern.PatternContext;
import dev.skein.proto.client.v1.WatchRoomsRequest;
import io.grpc.Channel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The lists that one client watches. {@link #open} is thread-safe; the rest belongs to the loop. */
public final class RoomListStreams {

    private final PatternContext context;
    private final Predicate<Runnable> offer;
    private final Set<RoomListStream> running = new HashSet<>();
    private @Nullable Channel connection;

    /** @param offer queues a task for the loop, and returns false once the client is closed */
    public RoomListStreams(PatternContext context, Predicate<Runnable> offer) {
        this.context = context;
        this.offer = offer;
    }

    /** The session has this connection now, or none. */
    public void moveTo(@Nullable Channel session) {
        connection = session;
        running.forEach(stream -> stream.moveTo(session));
    }

    public void close(SkeinException cause) {
        List.copyOf(running).forEach(stream -> stream.end(cause));
    }

    RoomListWatch open(WatchRoomsRequest request, RoomListListener listener) {
        RoomListStream stream = new RoomListStream(request, listener, context, running::remove);
        boolean accepted = offer.test(() -> {
            running.add(stream);
            stream.moveTo(connection);
        });
        if (!accepted) {
            throw new IllegalStateException("the client was closed");
        }
        return stream;
    }
}

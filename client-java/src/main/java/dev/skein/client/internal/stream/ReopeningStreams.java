package dev.skein.client.internal.stream;

import dev.skein.client.SkeinException;
import io.grpc.Channel;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The reopening streams of one client. {@link #open} is thread-safe; the rest belongs to the loop. */
public final class ReopeningStreams {

    private final StreamContext context;
    private final Predicate<Runnable> offer;
    private final Set<ReopeningStream<?, ?>> running = new HashSet<>();
    private @Nullable Channel connection;

    /** @param offer queues a task for the loop, and returns false once the client is closed */
    public ReopeningStreams(StreamContext context, Predicate<Runnable> offer) {
        this.context = context;
        this.offer = offer;
    }

    public StreamContext context() {
        return context;
    }

    /** Keeps the stream open until it ends. */
    public void open(ReopeningStream<?, ?> stream) {
        boolean accepted = offer.test(() -> {
            running.add(stream);
            stream.started();
            stream.moveTo(connection);
        });
        if (!accepted) {
            throw new IllegalStateException("the client was closed");
        }
    }

    /** The session has this connection now, or none. */
    public void moveTo(@Nullable Channel session) {
        connection = session;
        running.forEach(stream -> stream.moveTo(session));
    }

    public void close(SkeinException cause) {
        List.copyOf(running).forEach(stream -> stream.end(Optional.of(cause)));
    }

    void remove(ReopeningStream<?, ?> stream) {
        running.remove(stream);
    }
}

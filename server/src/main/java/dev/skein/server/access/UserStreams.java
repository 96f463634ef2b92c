package dev.skein.server.access;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.skein.core.ChannelName;
import java.util.List;

/**
 * The streams that the server API reaches like gateway sessions: those of users at the gRPC port, and the feeds of
 * {@code /events} and {@code /poll}. Thread-safe.
 */
public final class UserStreams {

    /** Its methods are called on any thread. */
    public interface Stream {

        /** The {@code client} that hooks are told. */
        String clientId();

        /** Whether its capabilities name a namespace. */
        boolean names(String namespace);

        void unsubscribe(ChannelName channel);

        /** Ends it at this wall-clock time, in milliseconds. It never outlasts its credential. */
        void disconnectAt(long wallMillis);
    }

    private final SetMultimap<String, Stream> streams = HashMultimap.create();

    public synchronized void add(String user, Stream stream) {
        streams.put(user, stream);
    }

    public synchronized void remove(String user, Stream stream) {
        streams.remove(user, stream);
    }

    public synchronized List<Stream> of(String user) {
        return List.copyOf(streams.get(user));
    }
}

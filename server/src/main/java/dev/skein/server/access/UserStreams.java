package dev.skein.server.access;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import dev.skein.core.ChannelName;
import java.util.List;

/** The open streams of users at the gRPC port, which the server API reaches like gateway sessions. Thread-safe. */
public final class UserStreams {

    /** Its methods are called on any thread. */
    interface Stream {
        void unsubscribe(ChannelName channel);

        void disconnect();
    }

    private final SetMultimap<String, Stream> streams = HashMultimap.create();

    public void unsubscribe(String user, ChannelName channel) {
        of(user).forEach(stream -> stream.unsubscribe(channel));
    }

    public void disconnect(String user) {
        of(user).forEach(Stream::disconnect);
    }

    synchronized void add(String user, Stream stream) {
        streams.put(user, stream);
    }

    synchronized void remove(String user, Stream stream) {
        streams.remove(user, stream);
    }

    private synchronized List<Stream> of(String user) {
        return List.copyOf(streams.get(user));
    }
}

package dev.skein.server.gateway.session;

import dev.skein.proto.node.v1.EmulateResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the sessions whose clients fetch their replies by long polling. An entry outlasts its session until the client
 * has fetched the disconnect code. Thread-safe.
 */
public final class PolledSessions {

    /** The replies of one session, as a stream of bytes. Called on the session's loop. */
    public interface Replies {

        /** Completes the response with the bytes after a position, once there are any. */
        void poll(long position, CompletableFuture<EmulateResponse> response);
    }

    private record Entry(EdgeSession session, Replies replies) {}

    private final Map<String, Entry> bySecret = new ConcurrentHashMap<>();

    public void add(EdgeSession session, Replies replies) {
        bySecret.put(session.secret(), new Entry(session, replies));
    }

    public void remove(EdgeSession session) {
        bySecret.remove(session.secret());
    }

    CompletableFuture<EmulateResponse> poll(String secret, long position) {
        Entry entry = bySecret.get(secret);
        if (entry == null) {
            return CompletableFuture.completedFuture(EmulateResponse.getDefaultInstance());
        }
        CompletableFuture<EmulateResponse> response = new CompletableFuture<>();
        entry.session.loop().execute(() -> entry.replies.poll(position, response));
        return response;
    }
}

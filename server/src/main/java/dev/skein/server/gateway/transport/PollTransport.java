package dev.skein.server.gateway.transport;

import dev.skein.proto.node.v1.EmulateResponse;
import dev.skein.server.access.Caller;
import dev.skein.server.gateway.hook.ClientRequest;
import dev.skein.server.gateway.protocol.Codec;
import dev.skein.server.gateway.protocol.Codecs;
import dev.skein.server.gateway.protocol.EdgeLimits;
import dev.skein.server.gateway.protocol.Farewell;
import dev.skein.server.gateway.session.EdgeSession;
import dev.skein.server.gateway.session.EdgeSessions;
import dev.skein.server.gateway.session.PolledSessions;
import dev.skein.server.gateway.session.Transport;
import dev.skein.server.runtime.loop.Loop;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Long polling under a session, for clients behind a proxy that passes only complete responses. The client fetches the
 * bytes that an HTTP stream would carry. Each poll names its position, which acknowledges the bytes before it, so a
 * browser or proxy can repeat a poll. Commands come by requests of their own. Owned by the session's loop.
 */
public final class PollTransport implements Transport, PolledSessions.Replies {

    /** How long a poll waits for replies: less than the 30 s after which load balancers give up. */
    static final long WAIT_MILLIS_MAX = 20_000;

    /** From a response to the next poll, which includes its download. Reached: the session ends. */
    private static final long PAUSE_MILLIS_MAX = 35_000;

    /** Of one response. Reached: the rest comes with the next one. */
    private static final int RESPONSE_BYTES_MAX = 64 << 10;

    private static final byte[] LINE_END = {'\n'};

    private enum State {
        OPEN,
        /** The session has ended, and the client may still fetch the reason. */
        CLOSING,
        CLOSED
    }

    private final EdgeSessions sessions;
    private final PollBuffer buffer = new PollBuffer();
    private State state = State.OPEN;
    private @Nullable EdgeSession session;
    private @Nullable CompletableFuture<EmulateResponse> waiting;

    /** Ends the waiting poll, or without one the session. */
    private Loop.@Nullable Timer deadline;

    private long chargedShare = Caller.SERVICE_SHARE;
    private long chargedBytes;

    private PollTransport(EdgeSessions sessions) {
        this.sessions = sessions;
    }

    /** Opens a session on the calling event loop. Its first frame is also its first poll. */
    public static CompletableFuture<EmulateResponse> open(EdgeSessions sessions, ClientRequest request, byte[] frame) {
        PollTransport transport = new PollTransport(sessions);
        CompletableFuture<EmulateResponse> response = new CompletableFuture<>();
        sessions.open(transport, request)
                .ifPresentOrElse(
                        session -> {
                            transport.session = session;
                            sessions.polled().add(session, transport);
                            transport.poll(0, response);
                            session.received(frame);
                        },
                        () -> response.complete(EmulateResponse.getDefaultInstance()));
        return response;
    }

    /** Cancelling the response tells that the client has gone. */
    @Override
    public void poll(long position, CompletableFuture<EmulateResponse> response) {
        if (state == State.CLOSED || !buffer.acknowledge(position)) {
            response.complete(EmulateResponse.getDefaultInstance());
            return;
        }
        // A poll that still waits has been repeated.
        respond();
        waiting = response;
        var _ = response.exceptionally(cancelled -> {
            session().loop().execute(this::release);
            return EmulateResponse.getDefaultInstance();
        });
        boolean progressed = buffer.size() < chargedBytes;
        charge();
        if (buffer.size() > 0) {
            respond();
        } else if (state == State.CLOSING) {
            release();
        } else {
            setDeadline(WAIT_MILLIS_MAX, this::respond);
        }
        if (progressed && state == State.OPEN) {
            session().heard();
            session().ready();
        }
    }

    @Override
    public Codec codec() {
        return Codecs.JSON;
    }

    @Override
    public boolean isEmulated() {
        return true;
    }

    /** One response can be on its way while the next one fills. */
    @Override
    public boolean isReady() {
        return buffer.size() < 2 * RESPONSE_BYTES_MAX;
    }

    @Override
    public long queuedBytes() {
        return buffer.size();
    }

    @Override
    public void send(List<byte[]> replies) {
        if (state != State.OPEN) {
            return;
        }
        boolean wasEmpty = buffer.size() == 0;
        for (byte[] reply : replies) {
            buffer.add(reply);
            buffer.add(LINE_END);
        }
        if (!charge()) {
            session().loop().execute(this::release);
        } else if (wasEmpty) {
            // The other replies of this turn share the response.
            session().loop().execute(this::respond);
        }
    }

    @Override
    public void close(Farewell farewell) {
        if (state == State.OPEN) {
            send(farewell.isSilent() ? List.of() : List.of(codec().encode(farewell.push())));
            state = State.CLOSING;
            setDeadline(TimeUnit.SECONDS.toMillis(EdgeLimits.CLOSE_WAIT_SECONDS), this::release);
            respond();
        }
    }

    private void respond() {
        CompletableFuture<EmulateResponse> response = waiting;
        if (response != null) {
            waiting = null;
            if (state == State.OPEN) {
                setDeadline(PAUSE_MILLIS_MAX, this::release);
            }
            response.complete(EmulateResponse.newBuilder()
                    .setFound(true)
                    .setShare(session().connectionShare())
                    .setReplies(buffer.peek(RESPONSE_BYTES_MAX))
                    .build());
        }
    }

    private void release() {
        boolean wasOpen = state == State.OPEN;
        state = State.CLOSED;
        cancelDeadline();
        buffer.clear();
        charge();
        sessions.polled().remove(session());
        if (waiting != null) {
            waiting.complete(EmulateResponse.getDefaultInstance());
            waiting = null;
        }
        if (wasOpen) {
            session().gone();
        }
    }

    /** Counts the buffer among its user's, like that of a socket. Returns false if they hold too much. */
    private boolean charge() {
        long share = session().share();
        var access = sessions.parts().access();
        if (access.isPresent()) {
            access.get().buffers().add(chargedShare, -chargedBytes);
            access.get().buffers().add(share, buffer.size());
        }
        chargedShare = share;
        chargedBytes = buffer.size();
        return access.isEmpty() || access.get().buffers().refusal(share) == null;
    }

    private void setDeadline(long millis, Runnable action) {
        cancelDeadline();
        deadline = session().loop().schedule(millis, action);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel();
        }
    }

    private EdgeSession session() {
        return Objects.requireNonNull(session);
    }
}

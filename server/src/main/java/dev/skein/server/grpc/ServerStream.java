package dev.skein.server.grpc;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.messaging.session.SessionRegistry;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A server-streaming call, paced by the transport's flow control. The client sends nothing after its request; the
 * port's HTTP/2 keepalive detects a dead one. Owned by one loop.
 */
abstract class ServerStream extends ClientStream {

    private final long heartbeatNanos;
    private boolean started;

    /** @param heartbeatMillis unsigned, as the client asked; 0: no heartbeats */
    ServerStream(Sessions.Admission admission, int heartbeatMillis) {
        super(admission);
        this.heartbeatNanos = TimeUnit.MILLISECONDS.toNanos(Integer.toUnsignedLong(heartbeatMillis));
    }

    /** Admits a call, or refuses it. */
    static void open(
            Sessions sessions, StreamObserver<FrameBytes> observer, Function<Sessions.Admission, ServerStream> kind) {
        ServerCallStreamObserver<FrameBytes> out = (ServerCallStreamObserver<FrameBytes>) observer;
        CompletableFuture<ServerStream> opened = new CompletableFuture<>();
        out.setOnCancelHandler(() -> opened.thenAccept(stream -> stream.loop().execute(stream::end)));
        out.setOnReadyHandler(() -> opened.thenAccept(stream -> stream.loop().execute(stream::ready)));
        sessions.open(new StreamTransport(out), Caller.ofCall(), kind).ifPresent(opened::complete);
    }

    /** Whether a transport that is not ready keeps something from being sent. */
    abstract boolean isHeldUp();

    /** The transport takes more. */
    abstract void go();

    abstract void sendHeartbeat();

    @Override
    public void tick(long now, boolean late) {
        if (ended) {
            return;
        }
        Error credentialProblem = caller == null ? null : caller.problem();
        boolean ready = transport.isReady();
        if (late || ready || !isHeldUp()) {
            lastReadyNanos = now;
        }
        if (credentialProblem != null) {
            fail(credentialProblem);
        } else if (now - lastReadyNanos > parts.limits().stallNanosMax()) {
            fail(parts.limits().slowConsumer(now - lastReadyNanos));
        } else if (started && ready && isHeartbeatDue(now)) {
            sendHeartbeat();
        }
    }

    private boolean isHeartbeatDue(long now) {
        return heartbeatNanos > 0
                && now - lastSentNanos
                        >= Math.max(heartbeatNanos, parts.limits().heartbeatNanos());
    }

    private void ready() {
        if (!ended && transport.isReady()) {
            lastReadyNanos = parts.time().nanoTime();
            go();
        }
    }

    /** A plain stub cannot act on a warning, so the stream ends at its slot with a status that names other nodes. */
    @Override
    public final void goAway(Redirect redirect) {
        loop.schedule(
                redirect.slotMillis(),
                () -> fail(SessionRegistry.withEndpoints(redirect.reason(), redirect.endpoints())));
    }

    @Override
    final void send(FrameBytes frame) {
        started = true;
        super.send(frame);
    }
}

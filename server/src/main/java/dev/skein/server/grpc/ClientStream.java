package dev.skein.server.grpc;

import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.loop.Loop;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's long-lived gRPC stream: a {@link Session} or a {@link SubscribeStream}. {@link Sessions} admits, sweeps
 * and drains both alike. The first three methods are thread-safe; the others run on the stream's loop.
 */
interface ClientStream {

    Loop loop();

    int subscriptionCount();

    long openedNanos();

    /** The stream was admitted. */
    void begin();

    /**
     * The periodic check of credentials, heartbeats and stalls.
     *
     * @param late whether this process was paused before the check, which is not the client's fault
     */
    void tick(boolean late);

    /** The transport accepts more data. */
    void ready();

    /** Makes the client move to one of the endpoints, not before its slot and by the deadline at the latest. */
    void goAway(Error reason, long slotMillis, long deadlineMillis, List<String> endpoints);

    /** Ends the stream with an error. */
    void fail(Error error);

    /** The transport was cancelled or has failed. */
    void gone();

    void send(FrameBytes frame);

    default void send(ServerFrame.Builder frame) {
        send(FrameBytes.of(frame.build()));
    }

    /** One of its subscriptions was refused or has ended; the error is null if the client asked for that. */
    void subscriptionClosed(int id, @Nullable Error error);
}

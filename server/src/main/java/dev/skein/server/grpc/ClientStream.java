package dev.skein.server.grpc;

import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.messaging.session.ClientSession;
import org.jspecify.annotations.Nullable;

/**
 * A client's long-lived gRPC stream: a {@link Session} or a {@link SubscribeStream}. Its methods run on
 * the stream's loop.
 */
interface ClientStream extends ClientSession {

    /** The stream was admitted. */
    void begin();

    /** Ends the stream with an error. */
    void fail(Error error);

    /** The transport was cancelled or has failed. */
    void gone();

    @Override
    default void shutDown(Error reason) {
        fail(reason);
    }

    @Override
    default void abort() {
        gone();
    }

    void send(FrameBytes frame);

    default void send(ServerFrame.Builder frame) {
        send(FrameBytes.of(frame.build()));
    }

    /** One of its subscriptions was refused or has ended; the error is null if the client asked for that. */
    void subscriptionClosed(int id, @Nullable Error error);
}

package dev.skein.server.grpc;

import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.messaging.session.ClientSession;
import dev.skein.server.runtime.loop.Loop;
import org.jspecify.annotations.Nullable;

/**
 * A client's long-lived gRPC stream: a {@link Session} or a {@link SubscribeStream}. Its methods run on
 * the stream's loop.
 */
abstract class ClientStream implements ClientSession {

    final Sessions.Parts parts;
    final Loop loop;
    final StreamTransport transport;
    final SubscriptionFrames frames;

    /** Null: access isn't controlled. */
    final @Nullable Caller caller;

    private final int number;
    private final long openedNanos;
    boolean ended;
    long lastSentNanos;
    long lastReadyNanos;

    ClientStream(Sessions.Admission admission) {
        number = admission.number();
        parts = admission.parts();
        loop = admission.loop();
        transport = admission.transport();
        frames = new SubscriptionFrames(this::send, parts.time());
        caller = admission.caller();
        openedNanos = parts.time().nanoTime();
        lastSentNanos = openedNanos;
        lastReadyNanos = openedNanos;
    }

    /** By its number, so that the sessions of a node are gone through in the same order in every run of the same events. */
    @Override
    public final int hashCode() {
        return number;
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public final Loop loop() {
        return loop;
    }

    @Override
    public final long openedNanos() {
        return openedNanos;
    }

    /** The stream was admitted. */
    abstract void begin();

    /** Ends the stream with an error. */
    final void fail(Error error) {
        if (!ended) {
            parts.publishing().metrics().rejected(error.getReason());
            end();
            transport.fail(error);
        }
    }

    /** Ends the stream without telling the client, as when the transport was cancelled or has failed. */
    final void end() {
        if (!ended) {
            ended = true;
            if (caller != null) {
                caller.closeStream();
            }
            release();
            parts.open().remove(this);
        }
    }

    /** Closes what the stream has opened. Called once. */
    abstract void release();

    @Override
    public final void shutDown(Error reason) {
        fail(reason);
    }

    @Override
    public final void abort() {
        end();
    }

    void send(FrameBytes frame) {
        if (!ended) {
            lastSentNanos = parts.time().nanoTime();
            transport.send(frame);
        }
    }

    final void send(ServerFrame.Builder frame) {
        send(FrameBytes.of(frame.build()));
    }

    /** One of its subscriptions was refused or has ended; the error is null if the client asked for that. */
    abstract void subscriptionClosed(int id, @Nullable Error error);
}

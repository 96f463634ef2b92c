package dev.skein.server.grpc;

import dev.skein.proto.error.v1.Error;
import dev.skein.server.grpc.wire.FrameBytes;
import dev.skein.server.runtime.ConnectionBytes;
import dev.skein.wire.Errors;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.function.LongSupplier;

/** The gRPC stream under a session. Called on the session's loop only; never blocks. */
final class StreamTransport {

    private final ServerCallStreamObserver<FrameBytes> out;
    private final LongSupplier receivedBytes = ConnectionBytes.ofCall();
    private boolean ended;

    StreamTransport(ServerCallStreamObserver<FrameBytes> out) {
        this.out = out;
    }

    /** The bytes that the stream's connection has received. */
    long receivedBytes() {
        return receivedBytes.getAsLong();
    }

    /** Whether it takes more without piling it up. */
    boolean isReady() {
        return out.isReady();
    }

    /** Sends a frame; ignored once the stream has ended. */
    void send(FrameBytes frame) {
        if (!ended && !out.isCancelled()) {
            out.onNext(frame);
        }
    }

    /** Lets the client's next frames in. */
    void request(int frames) {
        out.request(frames);
    }

    /** Ends the stream with a refusal. */
    void fail(Error error) {
        if (!ended) {
            ended = true;
            out.onError(Errors.toStatus(error));
        }
    }

    /** Ends the stream in peace. */
    void complete() {
        if (!ended) {
            ended = true;
            out.onCompleted();
        }
    }
}

package dev.skein.server.runtime.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a call's handler of the bytes of its messages, also while a request is incomplete. gRPC reports whole HTTP/2
 * frames, which have up to 16 KiB.
 */
public final class CallBytes extends ServerStreamTracer {

    private static final Context.Key<CallBytes> OF_CALL = Context.key("call bytes");

    public static final ServerStreamTracer.Factory FACTORY = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new CallBytes();
        }
    };

    /** Its methods must not block. */
    public interface Listener {

        /** Runs on the event loop. An exception fails the call with its status, and frees the call's buffers. */
        void received(long bytes);

        /** The bytes since the last time were a whole request. */
        default void requestComplete() {}

        /** Whether {@link #admitDecoded} is to be asked. */
        default boolean limitsDecoding() {
            return false;
        }

        /** A request is about to take so much heap. Returns false if the call has been ended for it. */
        default boolean admitDecoded(long bytes) {
            return true;
        }

        /** A response was queued. Runs on the sender's thread. */
        default void queued(long bytes) {}
    }

    private volatile Listener listener = bytes -> {};

    private CallBytes() {}

    /** Sets the listener of the present call. */
    public static void listen(Listener listener) {
        CallBytes ofCall = OF_CALL.get();
        if (ofCall != null) {
            ofCall.listener = listener;
        }
    }

    /** The listener of the present call if it limits decoding, or null. For marshallers. */
    public static @Nullable Listener decodingLimit() {
        CallBytes ofCall = OF_CALL.get();
        return ofCall != null && ofCall.listener.limitsDecoding() ? ofCall.listener : null;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(OF_CALL, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        listener.received(bytes);
    }

    @Override
    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
        listener.requestComplete();
    }

    @Override
    public void outboundWireSize(long bytes) {
        listener.queued(bytes);
    }
}

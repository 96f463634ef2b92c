package dev.skein.server.runtime;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.function.LongConsumer;

/**
 * Tells a call's handler that bytes of its requests arrive, also while a message is incomplete. gRPC reports whole
 * HTTP/2 frames, which have up to 16 KiB.
 */
public final class RequestBytes extends ServerStreamTracer {

    private static final Context.Key<RequestBytes> OF_CALL = Context.key("request bytes");

    static final ServerStreamTracer.Factory FACTORY = new ServerStreamTracer.Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
            return new RequestBytes();
        }
    };

    private volatile LongConsumer listener = bytes -> {};

    private RequestBytes() {}

    /** Sets the listener of the present call. It runs on the event loop, and must not block. */
    public static void listen(LongConsumer listener) {
        RequestBytes ofCall = OF_CALL.get();
        if (ofCall != null) {
            ofCall.listener = listener;
        }
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(OF_CALL, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        listener.accept(bytes);
    }
}

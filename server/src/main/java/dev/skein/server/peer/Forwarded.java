package dev.skein.server.peer;

import dev.skein.core.NodeId;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;

/** Marks admin calls that one node passes on to another, so that two nodes of different opinion don't pass one to and fro. */
public final class Forwarded {

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("skein-forwarded", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<Boolean> MARK = Context.keyWithDefault("skein-forwarded", false);

    private Forwarded() {}

    /** Reads the mark. */
    public static ServerInterceptor interceptor() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                Context context = Context.current().withValue(MARK, isMarked(headers));
                return Contexts.interceptCall(context, call, headers, next);
            }
        };
    }

    /** Whether a call with these headers was passed on by another node. */
    public static boolean isMarked(Metadata headers) {
        return headers.containsKey(HEADER);
    }

    /** Whether the call being handled was passed on by another node. */
    public static boolean isCurrent() {
        return MARK.get();
    }

    /** Sets the mark. */
    static ClientInterceptor mark(NodeId self) {
        Metadata headers = new Metadata();
        headers.put(HEADER, self.value());
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }
}

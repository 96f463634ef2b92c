package dev.skein.server.peer;

import com.google.protobuf.MessageLite;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/**
 * Makes a unary admin call for a request that did not arrive as an RPC. A storage node checks its credential, confines it
 * to a tenant and audits it, as on the client port. The future fails with the call's status. Thread-safe; never blocks.
 */
public interface AdminCalls {

    <Q extends MessageLite, A> CompletableFuture<A> call(
            MethodDescriptor<Q, A> method, Q request, RelayedCredential credential);
}

package dev.skein.server.admin;

import com.google.protobuf.MessageLite;
import dev.skein.server.access.AccessControl;
import dev.skein.server.access.AccessGuard;
import dev.skein.server.peer.AdminCalls;
import dev.skein.server.peer.Blocking;
import dev.skein.server.peer.RelayedCredential;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs admin calls through this node's own services of the client port, without a network. */
public final class LocalAdminCalls implements AdminCalls {

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final Optional<AccessControl> access;

    /** @param guarded the services of the client port, behind their guard */
    public LocalAdminCalls(List<ServerServiceDefinition> guarded, Optional<AccessControl> access) {
        this.access = access;
        this.methods = guarded.stream()
                .flatMap(service -> service.getMethods().stream())
                .collect(
                        Collectors.toMap(method -> method.getMethodDescriptor().getFullMethodName(), method -> method));
    }

    @Override
    @SuppressWarnings("unchecked") // a method's name decides its types
    public <Q extends MessageLite, A> CompletableFuture<A> call(
            MethodDescriptor<Q, A> method, Q request, RelayedCredential credential) {
        var definition = (ServerMethodDefinition<Q, A>) Objects.requireNonNull(methods.get(method.getFullMethodName()));
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, InetSocketAddress.createUnresolved(credential.address(), 0));
        access.ifPresent(control -> attributes.set(AccessGuard.CONNECTION, control.newConnection()));
        LocalCall<Q, A> call = new LocalCall<>(method, attributes.build());
        return Blocking.supply(() -> {
            ServerCall.Listener<Q> handler = definition.getServerCallHandler().startCall(call, credential.headers());
            try {
                handler.onMessage(request);
                handler.onHalfClose();
                return call.result.join();
            } finally {
                handler.onComplete();
            }
        });
    }

    private static final class LocalCall<Q, A> extends ServerCall<Q, A> {

        final CompletableFuture<A> result = new CompletableFuture<>();
        private final MethodDescriptor<Q, A> method;
        private final Attributes attributes;
        private volatile @Nullable A response;

        LocalCall(MethodDescriptor<Q, A> method, Attributes attributes) {
            this.method = method;
            this.attributes = attributes;
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(A message) {
            response = message;
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (status.isOk()) {
                result.complete(Objects.requireNonNull(response));
            } else {
                result.completeExceptionally(status.asRuntimeException(trailers));
            }
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public Attributes getAttributes() {
            return attributes;
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}

package dev.skein.server.admin.stateless;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.skein.core.FeatureLevel;
import dev.skein.core.NodeId;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.admin.v1.DrainRequest;
import dev.skein.proto.admin.v1.EraseUserRequest;
import dev.skein.proto.admin.v1.EraseUserResponse;
import dev.skein.proto.admin.v1.ErasureGrpc;
import dev.skein.proto.admin.v1.RevokeTokensRequest;
import dev.skein.proto.admin.v1.TokenRevocation;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.RelayFrame;
import dev.skein.replication.ReplicationException;
import dev.skein.replication.control.FeatureGate;
import dev.skein.server.peer.AdminCalls;
import dev.skein.server.peer.ControlWatch;
import dev.skein.server.peer.RelayHeaders;
import dev.skein.server.peer.RelayedCredential;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.wire.Errors;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Serves the admin RPCs on a gateway's client port by passing their bytes to a storage node, with flow control in both
 * directions. It knows no RPC by name, so a gateway also relays those of a later release. Thread-safe.
 */
public final class AdminRelay extends HandlerRegistry implements AdminCalls {

    /** How long a response waits until this gateway has the control state that the call produced. */
    private static final long CATCH_UP_MILLIS_MAX = 2_000;

    private static final String TOO_EARLY =
            "at a gateway-only node, this call needs feature level 9; finish the upgrade";

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);

    private static final MethodDescriptor.Marshaller<ByteString> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString message) {
            return message.newInput();
        }

        @Override
        public ByteString parse(InputStream stream) {
            try {
                return ByteString.readFrom(stream);
            } catch (IOException broken) {
                throw Status.INTERNAL.withCause(broken).asRuntimeException();
            }
        }
    };

    private final NodeId self;
    private final ControlFollower follower;
    private final ControlWatch watch;
    private final UnaryOperator<ServerServiceDefinition> guard;

    /** @param guard puts this node's own access control in front of a service */
    public AdminRelay(NodeId self, ControlFollower follower, UnaryOperator<ServerServiceDefinition> guard) {
        this.self = self;
        this.follower = follower;
        this.watch = new ControlWatch(follower);
        this.guard = guard;
    }

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
        MethodDescriptor<ByteString, ByteString> method = MethodDescriptor.newBuilder(BYTES, BYTES)
                .setType(MethodDescriptor.MethodType.UNKNOWN)
                .setFullMethodName(name)
                .build();
        String service = method.getServiceName();
        if (service == null || RpcPolicies.ofAdmin(method).isEmpty()) {
            return null;
        }
        return guard.apply(ServerServiceDefinition.builder(service)
                        .addMethod(method, this::relay)
                        .build())
                .getMethod(name);
    }

    /** The response waits until this gateway has the call's effect, so that a new key works here at once. */
    @Override
    public <Q extends MessageLite, A> CompletableFuture<A> call(
            MethodDescriptor<Q, A> method, Q request, RelayedCredential credential) {
        if (!method.equals(AdminGrpc.getDrainMethod()) && ignoresTenants()) {
            return tooEarly();
        }
        AtomicReference<Metadata> headers = new AtomicReference<>(new Metadata());
        Channel node = ClientInterceptors.intercept(
                storageNode(), MetadataUtils.newCaptureMetadataInterceptor(headers, new AtomicReference<>()));
        return credential
                .call(node, method, request, CALL_TIMEOUT)
                .thenCompose(response ->
                        caughtUp(Objects.requireNonNull(headers.get())).thenApply(_ -> response));
    }

    /** Never fails. */
    private CompletableFuture<Boolean> caughtUp(Metadata received) {
        String version = received.get(RelayHeaders.CONTROL_VERSION);
        return watch.reached(version == null ? 0 : Long.parseLong(version))
                .orTimeout(CATCH_UP_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .handle((_, late) -> late == null);
    }

    /** Relays a revocation that did not arrive as an RPC. */
    public CompletableFuture<?> revokeTokens(TokenRevocation revocation, RelayedCredential credential) {
        var request = RevokeTokensRequest.newBuilder().setRevocation(revocation).build();
        return !revocation.getNamespace().isEmpty() && ignoresTenants()
                ? tooEarly()
                : credential.call(storageNode(), AdminGrpc.getRevokeTokensMethod(), request, CALL_TIMEOUT);
    }

    /** The same for a step of erasing a user. */
    public CompletableFuture<EraseUserResponse> eraseUser(EraseUserRequest request, RelayedCredential credential) {
        return !request.getNamespace().isEmpty() && ignoresTenants()
                ? tooEarly()
                : credential.call(storageNode(), ErasureGrpc.getEraseUserMethod(), request, CALL_TIMEOUT);
    }

    /** A storage node of an earlier release would ignore a request's namespace, and act on all. */
    private boolean ignoresTenants() {
        return FeatureGate.level(follower.control()) < FeatureLevel.SAFE_DEFAULTS;
    }

    private static <A> CompletableFuture<A> tooEarly() {
        return CompletableFuture.failedFuture(new ReplicationException(Reason.REASON_FEATURE_LEVEL_TOO_LOW, TOO_EARLY));
    }

    /** The ports open only after a storage node has responded. */
    private Channel storageNode() {
        return follower.storageNode().orElseThrow();
    }

    private ServerCall.Listener<ByteString> relay(ServerCall<ByteString, ByteString> call, Metadata headers) {

        ClientCall<RelayFrame, RelayFrame> upstream =
                storageNode().newCall(GatewaysGrpc.getRelayMethod(), CallOptions.DEFAULT);
        Relayed relayed = new Relayed(call, upstream);
        upstream.start(relayed.responses, headersFor(call, headers));
        call.request(1);
        return relayed;
    }

    private static Metadata headersFor(ServerCall<?, ?> call, Metadata received) {
        Metadata headers = new Metadata();
        headers.merge(received, Set.of(RelayHeaders.AUTHORIZATION));
        headers.put(RelayHeaders.METHOD, call.getMethodDescriptor().getFullMethodName());
        if (call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress client) {
            headers.put(RelayHeaders.ADDRESS, client.getHostString());
        }
        return headers;
    }

    private static boolean namesTenant(String method, ByteString request) {
        var erase = ErasureGrpc.getEraseUserMethod();
        var revoke = AdminGrpc.getRevokeTokensMethod();
        return (method.equals(erase.getFullMethodName())
                        && !erase.parseRequest(request.newInput())
                                .getNamespace()
                                .isEmpty())
                || (method.equals(revoke.getFullMethodName())
                        && !revoke.parseRequest(request.newInput())
                                .getRevocation()
                                .getNamespace()
                                .isEmpty());
    }

    /** A drain without a node means the node that the client called, which the storage node cannot know. */
    private ByteString withOwnName(String method, ByteString request) {
        if (!method.equals(AdminGrpc.getDrainMethod().getFullMethodName())) {
            return request;
        }
        DrainRequest drain = AdminGrpc.getDrainMethod().parseRequest(request.newInput());
        return drain.getNode().isEmpty()
                ? drain.toBuilder().setNode(self.value()).build().toByteString()
                : request;
    }

    /** One call. Each direction asks for the next message once the receiving side is ready. */
    private final class Relayed extends ServerCall.Listener<ByteString> {

        private final ServerCall<ByteString, ByteString> call;
        private final ClientCall<RelayFrame, RelayFrame> upstream;
        private final Responses responses = new Responses();
        private final AtomicBoolean requestsPaused = new AtomicBoolean();
        private final AtomicBoolean responsesPaused = new AtomicBoolean();
        private volatile boolean tooEarly;

        Relayed(ServerCall<ByteString, ByteString> call, ClientCall<RelayFrame, RelayFrame> upstream) {
            this.call = call;
            this.upstream = upstream;
        }

        @Override
        public void onMessage(ByteString request) {
            if (ignoresTenants() && namesTenant(call.getMethodDescriptor().getFullMethodName(), request)) {
                tooEarly = true;
                upstream.cancel(TOO_EARLY, null);
                return;
            }
            ByteString message = withOwnName(call.getMethodDescriptor().getFullMethodName(), request);
            upstream.sendMessage(RelayFrame.newBuilder().setMessage(message).build());
            requestsPaused.set(true);
            resumeRequests();
        }

        @Override
        public void onHalfClose() {
            if (!tooEarly) {
                upstream.halfClose();
            }
        }

        @Override
        public void onCancel() {
            upstream.cancel("the client has cancelled the call", null);
        }

        @Override
        public void onReady() {
            if (call.isReady() && responsesPaused.compareAndSet(true, false)) {
                upstream.request(1);
            }
        }

        private void resumeRequests() {
            if (upstream.isReady() && requestsPaused.compareAndSet(true, false)) {
                call.request(1);
            }
        }

        private final class Responses extends ClientCall.Listener<RelayFrame> {

            @Override
            public void onHeaders(Metadata headers) {
                call.sendHeaders(new Metadata());
                // A client may act on the response before the call ends.
                afterCatchUp(headers, () -> upstream.request(1));
            }

            @Override
            public void onMessage(RelayFrame response) {
                call.sendMessage(response.getMessage());
                responsesPaused.set(true);
                Relayed.this.onReady();
            }

            @Override
            public void onReady() {
                resumeRequests();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (tooEarly) {
                    StatusRuntimeException refusal =
                            Errors.toStatus(Errors.of(Reason.REASON_FEATURE_LEVEL_TOO_LOW, TOO_EARLY));
                    call.close(
                            refusal.getStatus(), Objects.requireNonNullElseGet(refusal.getTrailers(), Metadata::new));
                } else {
                    afterCatchUp(trailers, () -> call.close(status, trailers));
                }
            }

            /** A client that has created a namespace or revoked a key through this gateway sees the effect here. */
            private void afterCatchUp(Metadata received, Runnable next) {
                CompletableFuture<Boolean> ready = caughtUp(received);
                received.discardAll(RelayHeaders.CONTROL_VERSION);
                var _ = ready.thenRun(next);
            }
        }
    }
}

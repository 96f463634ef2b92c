package dev.skein.server.admin.stateless;

import com.google.protobuf.MessageLite;
import dev.skein.core.Checks;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.RelayFrame;
import dev.skein.replication.Replication;
import dev.skein.server.access.AccessGuard;
import dev.skein.server.peer.RelayHeaders;
import dev.skein.server.runtime.rpc.RpcPolicies;
import io.grpc.Attributes;
import io.grpc.BindableService;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The Gateways service of a storage node. It runs relayed calls through the services of the client port, with their
 * access control and audit, so a gateway's certificate alone permits no admin action. Thread-safe.
 */
public final class GatewaysService implements BindableService {

    private final ControlFeed feed;
    private final Replication replication;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();

    /** @param guarded the services of the client port, behind their guard */
    public GatewaysService(ControlFeed feed, Replication replication, List<ServerServiceDefinition> guarded) {
        this.feed = feed;
        this.replication = replication;
        guarded.stream()
                .flatMap(service -> service.getMethods().stream())
                .filter(method ->
                        RpcPolicies.ofAdmin(method.getMethodDescriptor()).isPresent())
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    @Override
    public ServerServiceDefinition bindService() {
        return ServerServiceDefinition.builder(GatewaysGrpc.getServiceDescriptor())
                .addMethod(GatewaysGrpc.getWatchControlMethod(), ServerCalls.asyncServerStreamingCall(feed::watch))
                .addMethod(GatewaysGrpc.getRelayMethod(), this::relay)
                .build();
    }

    private ServerCall.Listener<RelayFrame> relay(ServerCall<RelayFrame, RelayFrame> call, Metadata headers) {
        String name = headers.get(RelayHeaders.METHOD);
        ServerMethodDefinition<?, ?> method = methods.get(name);
        if (method != null) {
            return start(method, call, headers);
        }
        Status refusal = name == null ? Status.INVALID_ARGUMENT : Status.UNIMPLEMENTED;
        call.close(
                refusal.withDescription(Checks.text("method", String.valueOf(name), "an admin RPC")), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private <Q, A> ServerCall.Listener<RelayFrame> start(
            ServerMethodDefinition<Q, A> method, ServerCall<RelayFrame, RelayFrame> call, Metadata headers) {
        MethodDescriptor<Q, A> descriptor = method.getMethodDescriptor();
        String client = Objects.requireNonNullElse(headers.get(RelayHeaders.ADDRESS), "");
        ServerCall.Listener<Q> service =
                method.getServerCallHandler().startCall(new RelayedCall<>(call, descriptor, client), headers);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(RelayFrame frame) {
                service.onMessage(descriptor.parseRequest(frame.getMessage().newInput()));
            }

            @Override
            public void onHalfClose() {
                service.onHalfClose();
            }

            @Override
            public void onCancel() {
                service.onCancel();
            }

            @Override
            public void onComplete() {
                service.onComplete();
            }

            @Override
            public void onReady() {
                service.onReady();
            }
        };
    }

    /** Presents a Relay stream as the call that it carries. */
    private final class RelayedCall<Q, A> extends ServerCall<Q, A> {

        private final ServerCall<RelayFrame, RelayFrame> stream;
        private final MethodDescriptor<Q, A> method;
        private final String client;

        RelayedCall(ServerCall<RelayFrame, RelayFrame> stream, MethodDescriptor<Q, A> method, String client) {
            this.stream = stream;
            this.method = method;
            this.client = client;
        }

        @Override
        public void request(int messages) {
            stream.request(messages);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            stream.sendHeaders(withControlVersion(headers));
        }

        @Override
        public void sendMessage(A message) {
            stream.sendMessage(RelayFrame.newBuilder()
                    .setMessage(((MessageLite) message).toByteString())
                    .build());
        }

        @Override
        public void close(Status status, Metadata trailers) {
            stream.close(status, withControlVersion(trailers));
        }

        private Metadata withControlVersion(Metadata metadata) {
            metadata.put(
                    RelayHeaders.CONTROL_VERSION,
                    Long.toString(replication.control().getVersion()));
            return metadata;
        }

        @Override
        public boolean isReady() {
            return stream.isReady();
        }

        @Override
        public boolean isCancelled() {
            return stream.isCancelled();
        }

        @Override
        public Attributes getAttributes() {
            return stream.getAttributes().toBuilder()
                    .set(AccessGuard.RELAYED, true)
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, InetSocketAddress.createUnresolved(client, 0))
                    .build();
        }

        @Override
        public MethodDescriptor<Q, A> getMethodDescriptor() {
            return method;
        }
    }
}

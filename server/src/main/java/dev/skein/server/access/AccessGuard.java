package dev.skein.server.access;

import dev.skein.core.Checks;
import dev.skein.proto.admin.v1.AdminGrpc;
import dev.skein.proto.client.v1.ConsumersGrpc;
import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PatternsGrpc;
import dev.skein.proto.client.v1.PresenceGrpc;
import dev.skein.proto.edge.v1.ServerApiGrpc;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.runtime.ConnectionBytes;
import dev.skein.server.runtime.rpc.CallBytes;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.server.runtime.rpc.RpcPolicy;
import dev.skein.wire.Errors;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Stands before every service of the client port: a call needs a good credential in its header {@code authorization}, an admin call
 * one that allows it. Only health may be asked by anybody. What a call does with channels its service checks, through
 * {@link Caller#ofCall}. Thread-safe.
 */
public final class AccessGuard implements ServerInterceptor {

    /** Set on a call that a gateway-only node has relayed. */
    public static final Attributes.Key<Boolean> RELAYED = Attributes.Key.create("skein-relayed");

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /** Every call needs it. */
    public static final Attributes.Key<Usage> CONNECTION = Attributes.Key.create("skein-connection-usage");

    private static final Attributes.Key<BufferedFrames> FRAMES = Attributes.Key.create("skein-connection-frames");

    /** Services whose streams end by themselves when their credential expires or is revoked. */
    private static final Set<String> WATCHING = Set.of(
            MessagingGrpc.SERVICE_NAME,
            PatternsGrpc.SERVICE_NAME,
            PresenceGrpc.SERVICE_NAME,
            ConsumersGrpc.SERVICE_NAME);

    private static final int HEALTH_REQUEST_BYTES_MAX = 1 << 10;

    private final AccessControl access;
    private final Denials denials;

    /** Learns of admin calls that a valid credential was not allowed to make. */
    public interface Denials {
        void denied(ServerCall<?, ?> call, Caller caller, Error error);
    }

    public AccessGuard(AccessControl access, Denials denials) {
        this.denials = denials;
        this.access = access;
    }

    /** The services behind this guard. */
    public List<ServerServiceDefinition> guarded(List<ServerServiceDefinition> services) {
        return services.stream()
                .map(service -> ServerInterceptors.intercept(service, this))
                .toList();
    }

    /** Counts what each connection of a port uses. */
    public static void count(AccessControl access, NettyServerBuilder port) {
        port.addTransportFilter(new ServerTransportFilter() {
            @Override
            public Attributes transportReady(Attributes connection) {
                Channel socket = connection.get(ConnectionBytes.SOCKET);
                Attributes.Builder counted = connection.toBuilder().set(CONNECTION, access.newConnection());
                if (socket != null) {
                    counted.set(FRAMES, BufferedFrames.install(socket, access.buffers()));
                }
                return counted.build();
            }
        });
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String service = call.getMethodDescriptor().getServiceName();
        if (HealthGrpc.SERVICE_NAME.equals(service)) {
            limitRequest();
            return next.startCall(call, headers);
        }
        String authorization = headers.get(AUTHORIZATION);
        // The server API is part of the gateway, although this port serves it. It takes API keys of the gateway.
        boolean gateway = (ServerApiGrpc.SERVICE_NAME.equals(service) || isRelayedRevocation(call))
                && authorization != null
                && authorization.regionMatches(true, 0, "apikey ", 0, "apikey ".length());
        AccessVerdict verdict = access.authenticate(authorization, !gateway);
        if (verdict instanceof AccessVerdict.Refused refused) {
            return refuse(call, refused.error());
        }
        Usage connection = Objects.requireNonNull(call.getAttributes().get(CONNECTION), "the port counts connections");
        Caller caller = access.caller(((AccessVerdict.Granted) verdict).grant(), connection, !gateway);
        caller.keepAddress(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
        BufferedFrames frames = call.getAttributes().get(FRAMES);
        if (frames != null) {
            frames.calledBy(caller.share());
        }
        Optional<RpcPolicy> admin = RpcPolicies.ofAdmin(call.getMethodDescriptor());
        boolean asTenant = admin.filter(
                        policy -> policy.forTenants() && policy.anyOf().stream().anyMatch(caller::managesTenant))
                .isPresent();
        Error denied =
                admin.isPresent() && !asTenant ? caller.mayOperate(admin.get().anyOf()) : null;
        if (denied != null) {
            denials.denied(call, caller, denied);
            return refuse(call, denied);
        }
        Error tooMany = asTenant ? caller.takeAdminCall() : null;
        if (tooMany != null) {
            return refuse(call, tooMany);
        }
        return caller.share() == Caller.SERVICE_SHARE
                ? start(caller, call, headers, next)
                : BufferedCall.start(
                        call, access.buffers(), caller.share(), buffered -> start(caller, buffered, headers, next));
    }

    /** A request without a credential is charged to nobody. */
    private static void limitRequest() {
        AtomicLong total = new AtomicLong();
        CallBytes.listen(bytes -> {
            if (total.addAndGet(bytes) > HEALTH_REQUEST_BYTES_MAX) {
                throw Errors.toStatus(Errors.of(
                        Reason.REASON_INVALID_ARGUMENT,
                        Checks.text("bytes of a health request", total, "at most " + HEALTH_REQUEST_BYTES_MAX)));
            }
        });
    }

    /** A session takes its caller when it starts, and is spared a change of context with each frame. */
    private <Q, A> ServerCall.Listener<Q> start(
            Caller caller, ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Context context = caller.in(Context.current());
        MethodDescriptor<Q, A> method = call.getMethodDescriptor();
        if (!method.getType().serverSendsOneMessage() && !WATCHING.contains(method.getServiceName())) {
            RevocableCall<Q, A> revocable = new RevocableCall<>(call, access, caller.grant());
            return revocable.watch(Contexts.interceptCall(context, revocable, headers, next));
        }
        if (!method.getFullMethodName().equals(MessagingGrpc.getSessionMethod().getFullMethodName())) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        Context before = context.attach();
        try {
            return next.startCall(call, headers);
        } finally {
            context.detach(before);
        }
    }

    private static <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Error error) {
        StatusRuntimeException status = Errors.toStatus(error);
        @Nullable Metadata trailers = Status.trailersFromThrowable(status);
        call.close(status.getStatus(), trailers == null ? new Metadata() : trailers);
        return new ServerCall.Listener<>() {};
    }

    /** A gateway-only node relays the server API's {@code revoke_tokens} with the key that came with it. */
    private static boolean isRelayedRevocation(ServerCall<?, ?> call) {
        return call.getAttributes().get(RELAYED) != null
                && call.getMethodDescriptor()
                        .getFullMethodName()
                        .equals(AdminGrpc.getRevokeTokensMethod().getFullMethodName());
    }
}

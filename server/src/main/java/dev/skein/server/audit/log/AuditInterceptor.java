package dev.skein.server.audit.log;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.AuditRecord;
import dev.skein.proto.error.v1.Error;
import dev.skein.server.access.Caller;
import dev.skein.server.audit.Audit;
import dev.skein.server.peer.Forwarded;
import dev.skein.server.peer.PeerErrors;
import dev.skein.server.peer.Reply;
import dev.skein.server.runtime.rpc.RpcPolicies;
import dev.skein.server.runtime.rpc.RpcPolicy;
import dev.skein.wire.Errors;
import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls that {@link RpcPolicy} names as actions, except dry runs. The handler starts once the beginning is
 * recorded, and the caller gets the response once the outcome is. Thread-safe.
 */
public final class AuditInterceptor implements ServerInterceptor {

    /** An action that callers poll is recorded again only after this time. */
    private static final long POLL_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Polled(String actor, String name, String details, String result, long nanos) {}

    private final AuditLog log;
    private final TimeSource time;
    private final boolean peerPort;
    /** The last action, if callers poll it and it succeeded. */
    private volatile @Nullable Polled polled;

    /** @param peerPort whether calls that another node forwarded, and so has recorded, are left out */
    public AuditInterceptor(AuditLog log, TimeSource time, boolean peerPort) {
        this.peerPort = peerPort;
        this.log = log;
        this.time = time;
    }

    /** The services with this interceptor in front of those that have admin RPCs. */
    public List<ServerServiceDefinition> audited(List<ServerServiceDefinition> services) {
        return services.stream()
                .map(service -> service.getServiceDescriptor().getMethods().stream()
                                .anyMatch(method -> RpcPolicies.ofAdmin(method).isPresent())
                        ? ServerInterceptors.intercept(service, this)
                        : service)
                .toList();
    }

    /** Records a call that the access guard refused. */
    public void denied(ServerCall<?, ?> call, Caller caller, Error error) {
        RpcPolicies.ofAdmin(call.getMethodDescriptor())
                .filter(RpcPolicy::isAudited)
                .ifPresent(rpc -> log.denied(Audit.Action.of(caller, address(call), rpc.action(), "", ""), error));
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<RpcPolicy> rpc =
                RpcPolicies.ofAdmin(call.getMethodDescriptor()).filter(RpcPolicy::isAudited);
        if (rpc.isEmpty() || (peerPort && Forwarded.isMarked(headers))) {
            return next.startCall(call, headers);
        }
        AuditedCall<Q, A> audited = new AuditedCall<>(call, rpc.get());
        return new SimpleForwardingServerCallListener<>(next.startCall(audited, headers)) {
            @Override
            public void onMessage(Q request) {
                audited.request = request instanceof Message message && !isDryRun(message) ? message : null;
                super.onMessage(request);
            }

            @Override
            public void onHalfClose() {
                // This is where a handler with one request starts.
                audited.begin(Context.current().wrap(super::onHalfClose));
            }
        };
    }

    private static boolean isDryRun(Message request) {
        return Stream.of("dry_run", "validate_only")
                .map(request.getDescriptorForType()::findFieldByName)
                .anyMatch(field -> field != null && Boolean.TRUE.equals(request.getField(field)));
    }

    private static String address(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? remote.getHostString()
                : "";
    }

    /** One call. Its steps follow each other, on whatever threads. */
    private final class AuditedCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

        private final RpcPolicy rpc;
        private final @Nullable Caller caller = Caller.ofCall();
        /** Null: the call is not an action. */
        private volatile @Nullable Message request;

        private volatile @Nullable AuditRecord begun;
        private volatile @Nullable A response;

        AuditedCall(ServerCall<Q, A> call, RpcPolicy rpc) {
            super(call);
            this.rpc = rpc;
        }

        void begin(Runnable handler) {
            Message message = request;
            if (message == null || isPoll(action(message))) {
                handler.run();
                return;
            }
            polled = null;
            log.begin(action(message))
                    .thenAccept(record -> {
                        begun = record;
                        handler.run();
                    })
                    .exceptionally(failure -> {
                        StatusRuntimeException status =
                                Errors.toStatus(Reply.asRefusal(failure).error());
                        close(status.getStatus(), Objects.requireNonNullElseGet(status.getTrailers(), Metadata::new));
                        return null;
                    });
        }

        @Override
        public void sendMessage(A message) {
            if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                response = message;
            } else {
                super.sendMessage(message);
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            Message message = request;
            CompletableFuture<Void> recorded =
                    message == null ? CompletableFuture.completedFuture(null) : end(action(message), status, trailers);
            recorded.whenComplete((done, failure) -> {
                A held = response;
                if (held != null) {
                    super.sendMessage(held);
                }
                super.close(status, trailers);
            });
        }

        private CompletableFuture<Void> end(Audit.Action action, Status status, Metadata trailers) {
            AuditRecord record = begun;
            if (!status.isOk()) {
                Error error = PeerErrors.ofWrite(status.asRuntimeException(trailers));
                polled = null;
                return (record == null ? log.begin(action) : CompletableFuture.completedFuture(record))
                        .thenCompose(known -> log.failed(known, error));
            }
            Message answer = response instanceof Message message ? message : Empty.getDefaultInstance();
            String result = MessageText.ofResponse(answer);
            Polled last = polled;
            if (record == null && last != null && last.result().equals(result)) {
                return CompletableFuture.completedFuture(null);
            }
            if (rpc.polled()) {
                polled = new Polled(action.actor(), action.name(), action.details(), result, time.nanoTime());
            }
            return (record == null ? log.begin(action) : CompletableFuture.completedFuture(record))
                    .thenCompose(known -> log.succeeded(known, MessageText.target(answer), result));
        }

        /** Whether the call repeats the last action. It is then recorded only if its result differs. */
        private boolean isPoll(Audit.Action action) {
            Polled last = polled;
            return last != null
                    && last.actor().equals(action.actor())
                    && last.name().equals(action.name())
                    && last.details().equals(action.details())
                    && time.nanoTime() - last.nanos() < POLL_NANOS;
        }

        private Audit.Action action(Message message) {
            return Audit.Action.of(
                    caller,
                    address(this),
                    rpc.actionOf(message),
                    MessageText.target(message),
                    MessageText.ofRequest(message));
        }
    }
}

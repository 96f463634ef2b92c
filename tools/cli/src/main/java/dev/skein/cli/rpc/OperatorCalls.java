package dev.skein.cli.rpc;

import com.google.protobuf.MessageLite;
import dev.skein.client.BlockingClient;
import dev.skein.client.SkeinClient;
import dev.skein.client.admin.ClusterStatus;
import dev.skein.client.internal.RunningClient;
import dev.skein.client.internal.grpc.EncodedCalls;
import dev.skein.proto.admin.v1.PlanRequest;
import dev.skein.proto.admin.v1.PlanResponse;
import dev.skein.proto.admin.v1.PlanningGrpc;
import dev.skein.proto.admin.v1.RecoverRequest;
import dev.skein.proto.admin.v1.RecoverResponse;
import dev.skein.proto.admin.v1.RecoveryGrpc;
import dev.skein.proto.admin.v1.StatusResponse;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Sends admin protos through a client. Failures are {@code SkeinException}s. Thread-safe. */
public final class OperatorCalls {

    /** The node first waits for every other node's report. */
    private static final Duration PLAN_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(15);

    private final EncodedCalls calls;

    public OperatorCalls(SkeinClient client) {
        this.calls = RunningClient.encodedCalls(client);
    }

    /** Waits for the response of a unary method that is safe to repeat. */
    public <Q extends MessageLite, R> R call(MethodDescriptor<Q, R> method, Q request) {
        return BlockingClient.await(parsed(method, calls.send(method.getFullMethodName(), request.toByteArray())));
    }

    /** A dry run of changes to nodes, regions and namespaces. */
    public CompletableFuture<PlanResponse> plan(PlanRequest request) {
        return sendSlow(PlanningGrpc.getPlanMethod(), request, PLAN_TIMEOUT);
    }

    /** A forced recovery, or its dry run. It may take minutes, whatever the client's request timeout. */
    public CompletableFuture<RecoverResponse> recover(RecoverRequest request) {
        return sendSlow(RecoveryGrpc.getRecoverMethod(), request, RECOVERY_TIMEOUT);
    }

    /** The part of a status that the client's API has. */
    public static ClusterStatus clusterStatus(StatusResponse response) {
        return EncodedCalls.status(response.toByteArray());
    }

    private <Q extends MessageLite, R> CompletableFuture<R> sendSlow(
            MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        return parsed(method, calls.sendSlow(method.getFullMethodName(), request.toByteArray(), timeout));
    }

    private static <R> CompletableFuture<R> parsed(MethodDescriptor<?, R> method, CompletableFuture<byte[]> response) {
        return response.thenApply(bytes -> method.parseResponse(new ByteArrayInputStream(bytes)));
    }
}

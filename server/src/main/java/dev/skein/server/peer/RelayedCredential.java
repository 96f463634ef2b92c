package dev.skein.server.peer;

import com.google.protobuf.MessageLite;
import dev.skein.proto.node.v1.GatewaysGrpc;
import dev.skein.proto.node.v1.RelayFrame;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets a gateway make admin calls for a request that did not arrive as an RPC. The storage node checks the credential
 * and audits the call, as on its client port.
 *
 * @param authorization the client's credential; empty if it sent none
 * @param address the client's network address; empty if unknown
 */
public record RelayedCredential(String authorization, String address) {

    /** Makes a unary call. The future fails with the call's status. */
    public <Q extends MessageLite, A> CompletableFuture<A> call(
            Channel storageNode, MethodDescriptor<Q, A> method, Q request, Duration timeout) {
        Metadata headers = headers();
        headers.put(RelayHeaders.METHOD, method.getFullMethodName());
        headers.put(RelayHeaders.ADDRESS, address);

        var stub = GatewaysGrpc.newStub(storageNode)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return UnaryAnswer.<RelayFrame>of(out -> {
                    StreamObserver<RelayFrame> requests = stub.relay(out);
                    requests.onNext(RelayFrame.newBuilder()
                            .setMessage(request.toByteString())
                            .build());
                    requests.onCompleted();
                })
                .thenApply(frame -> method.parseResponse(frame.getMessage().newInput()));
    }

    /** As a client would send it. */
    public Metadata headers() {
        Metadata headers = new Metadata();
        if (!authorization.isEmpty()) {
            headers.put(RelayHeaders.AUTHORIZATION, authorization);
        }
        return headers;
    }

    @Override
    public String toString() {
        return "credential from " + address;
    }
}

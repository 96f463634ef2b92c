package dev.skein.server.peer;

import dev.skein.wire.ArrivingBytes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A unary call whose response may be large. It has no deadline, and fails only after a time in which none of the
 * response has arrived. With a deadline, a page that is too large for a slow link would be requested for ever.
 */
final class Download {
    /** gRPC reports up to 16 KiB at a time, which takes 1.3 s at 100 kbit/s, and others share the link. */
    private static final long ARRIVING_NANOS = TimeUnit.SECONDS.toNanos(5);

    private volatile long dueNanos;

    private Download(Duration timeout) {
        dueNanos = System.nanoTime() + timeout.toNanos();
    }

    /** @param timeout for the first bytes of the response */
    static <Q, R> CompletableFuture<R> of(Channel channel, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        Download download = new Download(timeout);
        ClientCall<Q, R> call =
                new ArrivingBytes(download::arrived).interceptCall(method, CallOptions.DEFAULT, channel);
        CompletableFuture<R> response = UnaryAnswer.of(answer -> ClientCalls.asyncUnaryCall(call, request, answer));
        download.watch(call, response);
        return response;
    }

    private void arrived() {
        dueNanos = System.nanoTime() + ARRIVING_NANOS;
    }

    private void watch(ClientCall<?, ?> call, CompletableFuture<?> response) {
        long leftNanos = dueNanos - System.nanoTime();
        if (leftNanos <= 0) {
            call.cancel("the response has stalled", null);
            return;
        }
        response.copy().orTimeout(leftNanos, TimeUnit.NANOSECONDS).whenComplete((value, failure) -> {
            if (!response.isDone()) {
                watch(call, response);
            }
        });
    }
}

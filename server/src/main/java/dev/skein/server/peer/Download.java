package dev.skein.server.peer;

import com.google.common.collect.MapMaker;
import dev.skein.wire.ArrivingBytes;
import dev.skein.wire.SocketBytes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A unary call whose response may be large. It has no deadline, and fails only after a time in which its connection has
 * made no progress. With a deadline, a page that is too large for a slow link, or that waits behind other pages, would
 * be requested for ever. Thread-safe.
 */
final class Download {
    /** gRPC reports up to 16 KiB at a time, which takes 1.3 s at 100 kbit/s, and others share the link. */
    private static final long ARRIVING_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A response that took this long from its first bytes to its last has delayed others. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Ends a call that the peer has lost, on a connection that stays busy. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

    /** More than heartbeats bring during a timeout, and less than the slowest link does. */
    private static final long DRAINING_BYTES_MIN = 2 << 10;

    private static final Map<Channel, Connection> CONNECTIONS =
            new MapMaker().weakKeys().makeMap();

    /** What the downloads from one peer share. Its monitor also guards their state. */
    private static final class Connection {
        /** Responses that have begun and not ended. */
        int arriving;

        long bytesNanos = System.nanoTime();
        long slowEndNanos = bytesNanos;

        /** Cancelled calls, and how many of them have certainly left the link. */
        long abandoned;

        long drained;
    }

    private final Channel channel;
    private final Connection connection;
    private final long abandonedAtStart;
    private final long timeoutNanos;
    private final long startNanos = System.nanoTime();
    private boolean begun;
    private boolean ended;
    private long begunNanos;
    private long socketBytes;

    private Download(Channel channel, Duration timeout) {
        this.channel = channel;
        this.connection = CONNECTIONS.computeIfAbsent(channel, first -> new Connection());
        this.socketBytes = SocketBytes.received(channel);
        synchronized (connection) {
            abandonedAtStart = connection.abandoned;
        }
        this.timeoutNanos = timeout.toNanos();
    }

    /** The peer's timeout is for the first bytes of the response, unless other responses occupy the link. */
    static <Q, R> CompletableFuture<R> of(Peer peer, MethodDescriptor<Q, R> method, Q request) {
        Download download = new Download(peer.channel(), peer.timeout());
        ClientCall<Q, R> call =
                new ArrivingBytes(download::arrived).interceptCall(method, CallOptions.DEFAULT, peer.channel());
        CompletableFuture<R> response = UnaryAnswer.of(answer -> ClientCalls.asyncUnaryCall(call, request, answer));
        Context.CancellationListener abandon = cancelled -> download.abandon(call);
        peer.requester().lifetime().addListener(abandon, Runnable::run);
        response.whenComplete((value, failure) -> peer.requester().lifetime().removeListener(abandon));
        download.watch(call, response);
        return response;
    }

    private void abandon(ClientCall<?, ?> call) {
        synchronized (connection) {
            connection.abandoned++;
        }
        call.cancel("the requester has left", null);
    }

    /** Whether the link has been delivering what the peer had sent for cancelled calls, since this was last asked. */
    private boolean isBehindAbandoned() {
        synchronized (connection) {
            long before = socketBytes;
            socketBytes = SocketBytes.received(channel);
            return connection.drained < connection.abandoned
                    && socketBytes - before >= DRAINING_BYTES_MIN
                    && System.nanoTime() - startNanos < WAIT_NANOS_MAX;
        }
    }

    private void arrived() {
        synchronized (connection) {
            connection.bytesNanos = System.nanoTime();
            if (!begun && !ended) {
                begun = true;
                begunNanos = connection.bytesNanos;
                connection.arriving++;
                connection.drained = Math.max(connection.drained, abandonedAtStart);
            }
        }
    }

    private void end() {
        synchronized (connection) {
            ended = true;
            if (begun) {
                connection.arriving--;
                if (connection.bytesNanos - begunNanos >= SLOW_NANOS) {
                    connection.slowEndNanos = connection.bytesNanos;
                }
            }
        }
    }

    private long leftNanos() {
        long now = System.nanoTime();
        synchronized (connection) {
            long whileArriving = connection.arriving > 0 ? connection.bytesNanos + ARRIVING_NANOS - now : 0;
            if (begun) {
                return whileArriving;
            }
            long queued = Math.max(Math.min(whileArriving, timeoutNanos), connection.slowEndNanos + timeoutNanos - now);
            return Math.max(startNanos + timeoutNanos - now, Math.min(queued, startNanos + WAIT_NANOS_MAX - now));
        }
    }

    private void watch(ClientCall<?, ?> call, CompletableFuture<?> response) {
        long leftNanos = leftNanos();
        if (leftNanos <= 0 && isBehindAbandoned()) {
            leftNanos = timeoutNanos;
        } else if (leftNanos <= 0) {
            end();
            call.cancel("the response has stalled", new TimeoutException());
            return;
        }
        response.copy().orTimeout(leftNanos, TimeUnit.NANOSECONDS).whenComplete((value, failure) -> {
            if (response.isDone()) {
                end();
            } else {
                watch(call, response);
            }
        });
    }
}

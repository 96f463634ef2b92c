package dev.skein.router;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A channel to another node that works again soon after an outage of any length. Thread-safe.
 *
 * <p>Three delays would otherwise grow with the outage:
 *
 * <ul>
 *   <li>gRPC's reconnect backoff reaches 120 s. It is reset every {@value #RETRY_MILLIS} ms while the channel is down.
 *   <li>TCP retransmits a SYN ever more slowly. An attempt to connect is replaced after {@value #CONNECT_MILLIS} ms.
 *   <li>TCP retransmits data ever more slowly. When a call times out and no call was answered since it began, new
 *       calls get a new connection. Running streams stay on the old one.
 * </ul>
 */
public final class ReconnectingChannel extends ManagedChannel {

    private static final long RETRY_MILLIS = 500;
    private static final int CONNECT_MILLIS = 2_000;

    /** A call that timed out sooner than this says nothing about its connection. */
    private static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    /** gRPC has no timeout for a plaintext handshake. This is Netty's for a TLS handshake. */
    private static final long HANDSHAKE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final ManagedChannel channel;
    private final ScheduledExecutorService timer;

    /** When the connection was last replaced, or a call was last answered. */
    private final AtomicLong aliveNanos = new AtomicLong(System.nanoTime());

    private ReconnectingChannel(ManagedChannel channel, ScheduledExecutorService timer) {
        this.channel = channel;
        this.timer = timer;
    }

    /**
     * Builds the channel, which connects when it is first used.
     *
     * @param timer runs short tasks that never block; an event loop will do
     */
    public static ManagedChannel build(NettyChannelBuilder builder, ScheduledExecutorService timer) {
        builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS);
        ReconnectingChannel reconnecting = new ReconnectingChannel(builder.build(), timer);
        reconnecting.watch(System.nanoTime());
        return reconnecting;
    }

    /** Polls while the channel is connecting or down, and waits for a change of state otherwise. */
    private void watch(long downSinceNanos) {
        ConnectivityState state = channel.getState(false);
        switch (state) {
            case READY, IDLE -> channel.notifyWhenStateChanged(state, () -> watch(System.nanoTime()));
            case CONNECTING, TRANSIENT_FAILURE -> retryLater(downSinceNanos);
            case SHUTDOWN -> {}
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task ends by itself once the channel is shut down
    private void retryLater(long downSinceNanos) {
        try {
            timer.schedule(() -> retry(downSinceNanos), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            // The node is shutting down, so there is nothing left to reconnect for.
        }
    }

    private void retry(long downSinceNanos) {
        boolean down = channel.getState(false) != ConnectivityState.READY;
        if (down && System.nanoTime() - downSinceNanos > HANDSHAKE_NANOS) {
            // Abandons a stalled handshake. It also ends the retries to a node that nobody calls any more.
            channel.enterIdle();
            watch(System.nanoTime());
            return;
        }
        if (down) {
            channel.resetConnectBackoff();
        }
        watch(downSinceNanos);
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        ClientCall<Q, A> call = channel.newCall(method, options);
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<A> listener, Metadata headers) {
                super.start(new SilenceListener<>(listener), headers);
            }
        };
    }

    private void timedOut(long startedNanos) {
        long now = System.nanoTime();
        long alive = aliveNanos.get();
        if (now - startedNanos >= SILENCE_NANOS
                && alive - startedNanos <= 0
                && channel.getState(false) == ConnectivityState.READY
                && aliveNanos.compareAndSet(alive, now)) {
            channel.enterIdle();
            channel.getState(true);
        }
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return channel.getState(requestConnection);
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {
        channel.notifyWhenStateChanged(source, callback);
    }

    @Override
    public void resetConnectBackoff() {
        channel.resetConnectBackoff();
    }

    @Override
    public void enterIdle() {
        channel.enterIdle();
    }

    @Override
    public ManagedChannel shutdown() {
        channel.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        channel.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }

    /** Records signs that the peer is reachable, and reports a call that timed out. */
    private final class SilenceListener<A> extends SimpleForwardingClientCallListener<A> {

        private final long startedNanos = System.nanoTime();

        /** Otherwise the call may have spent its time waiting for a slow handshake. */
        private final boolean connectedAtStart = channel.getState(false) == ConnectivityState.READY;

        SilenceListener(ClientCall.Listener<A> listener) {
            super(listener);
        }

        @Override
        public void onHeaders(Metadata headers) {
            aliveNanos.set(System.nanoTime());
            super.onHeaders(headers);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            // A caller that keeps its own time cancels with this cause.
            boolean expired =
                    status.getCode() == Status.Code.DEADLINE_EXCEEDED || status.getCause() instanceof TimeoutException;
            if (connectedAtStart && expired) {
                timedOut(startedNanos);
            }
            super.onClose(status, trailers);
        }
    }
}

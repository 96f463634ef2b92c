package dev.skein.router;

import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.gossip.v1.ExchangeResponse;
import dev.skein.proto.gossip.v1.GossipGrpc;
import dev.skein.router.gossip.GossipCore;
import dev.skein.router.gossip.Outgoing;
import dev.skein.wire.Errors;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the core's exchanges over gRPC: as single calls at first and after any failure, and on a stream once a peer
 * has offered one. Lives on the router's thread; gRPC's callbacks only post to it.
 */
final class GossipCalls {

    /** Refusals are logged at most this often: they repeat with every round. */
    private static final long LOG_NANOS = Duration.ofSeconds(30).toNanos();

    /** Open streams. Reached: other peers get single calls. */
    private static final int STREAMS_MAX = 64;

    private static final Logger log = LoggerFactory.getLogger(GossipCalls.class);

    private final GossipCore core;
    private final RouterLoop loop;
    private final RouterSeams seams;
    private final RouterMetrics metrics;
    private final Duration timeout;
    private final Map<String, GossipStream> streams = new HashMap<>();
    private boolean leaving;
    private boolean refusalLogged;
    private long refusalLoggedNanos;

    GossipCalls(GossipCore core, RouterLoop loop, RouterSeams seams, RouterMetrics metrics, Duration timeout) {
        this.core = core;
        this.loop = loop;
        this.seams = seams;
        this.metrics = metrics;
        this.timeout = timeout;
    }

    /** Called at every turn, also without exchanges. */
    void begin(List<Outgoing> exchanges) {
        long now = seams.time().nanoTime();
        streams.values().removeIf(stream -> stream.expire(now));
        exchanges.forEach(exchange -> send(exchange, timeout, () -> {}));
    }

    /** Sends the last exchanges and tells when all have ended, one way or the other. */
    void farewell(List<Outgoing> exchanges, Duration goodbye, Runnable done) {
        leaving = true;
        streams.values().forEach(GossipStream::close);
        streams.clear();
        int[] left = {exchanges.size()};
        if (exchanges.isEmpty()) {
            done.run();
        }
        for (Outgoing exchange : exchanges) {
            send(exchange, goodbye, () -> {
                if (--left[0] == 0) {
                    done.run();
                }
            });
        }
    }

    private void send(Outgoing exchange, Duration deadline, Runnable ended) {
        metrics.exchanges.mark();
        Answer answer = new Answer(exchange, ended);
        GossipStream stream = streams.get(exchange.address());
        try {
            if (stream != null && stream.isFree()) {
                stream.send(exchange.request(), deadline, answer);
            } else {
                stub(exchange.address())
                        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)
                        .exchange(exchange.request(), answer);
            }
        } catch (RuntimeException noChannel) {
            failed(exchange, noChannel, ended);
        }
    }

    private GossipGrpc.GossipStub stub(String address) {
        return GossipGrpc.newStub(seams.channels().apply(address)).withExecutor(Runnable::run);
    }

    private void openStream(String address) {
        try {
            if (!leaving && streams.size() < STREAMS_MAX) {
                streams.computeIfAbsent(address, peer -> new GossipStream(stub(peer), loop, seams.time()));
            }
        } catch (RuntimeException noChannel) {
            log.debug("No gossip stream to {}: {}", address, noChannel.getMessage());
        }
    }

    private void failed(Outgoing exchange, Throwable cause, Runnable ended) {
        metrics.failures.mark();
        Error error = Errors.fromThrowable(cause);
        @Nullable Reason reason = error == null ? null : error.getReason();
        long now = seams.time().nanoTime();
        if (reason != null && (!refusalLogged || now - refusalLoggedNanos >= LOG_NANOS)) {
            refusalLogged = true;
            refusalLoggedNanos = now;
            log.warn(
                    "Node {} rejected a gossip exchange: {}: {}",
                    exchange.address(),
                    Errors.shortName(reason),
                    error.getText());
        } else {
            log.debug("Gossip exchange with {} failed: {}", exchange.address(), cause.getMessage());
        }
        core.onFailure(exchange, reason, now);
        ended.run();
    }

    /** The peer's answer: to a single call on a gRPC thread, from a stream on the router's. */
    private final class Answer implements StreamObserver<ExchangeResponse>, GossipStream.Outcome {
        private final Outgoing exchange;
        private final Runnable ended;
        private final long sentNanos = seams.time().nanoTime();
        private @Nullable ExchangeResponse response;
        private long receivedNanos;

        Answer(Outgoing exchange, Runnable ended) {
            this.exchange = exchange;
            this.ended = ended;
        }

        @Override
        public void onNext(ExchangeResponse newResponse) {
            receivedNanos = seams.time().nanoTime();
            response = newResponse;
        }

        @Override
        public void onError(Throwable cause) {
            loop.post(() -> failed(cause));
        }

        @Override
        public void onCompleted() {
            ExchangeResponse complete = response;
            if (complete == null) {
                onError(new IllegalStateException("the peer ended the exchange without an answer"));
                return;
            }
            loop.post(() -> answered(complete, receivedNanos));
        }

        @Override
        public void answered(ExchangeResponse answer, long atNanos) {
            core.onResponse(exchange, answer, atNanos - sentNanos, seams.time().nanoTime());
            if (answer.getStreams()) {
                openStream(exchange.address());
            }
            ended.run();
        }

        @Override
        public void failed(Throwable cause) {
            GossipCalls.this.failed(exchange, cause, ended);
        }
    }
}

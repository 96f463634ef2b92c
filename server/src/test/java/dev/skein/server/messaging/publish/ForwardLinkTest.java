package dev.skein.server.messaging.publish;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.node.v1.ForwardFrame;
import dev.skein.proto.node.v1.ForwardResult;
import dev.skein.replication.PublishOutcome;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.locate.RoundTrips;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ForwardLinkTest {
    private static final ShardId SHARD = new ShardId("default", 0);
    private static final NodeId LEADER = new NodeId("leader");

    private final ManualLoop loop = new ManualLoop();
    private final List<Stream> streams = new ArrayList<>();
    private final List<Reason> outcomes = new ArrayList<>();
    private final RoundTrips roundTrips = new RoundTrips();
    private final ForwardLink link = new ForwardLink(LEADER, "us", new Connection(), loop, loop, roundTrips);

    @Test
    void theTimeoutDoublesWithEachSilentStreamUpToALimit() {
        assertEquals(
                List.of(2_000L, 3_500L, 6_500L, 12_500L, 12_500L),
                List.of(silence(), silence(), silence(), silence(), silence()));
    }

    @Test
    void oneQuickResponseDoesNotRestoreTheTimeout() {
        silence();
        respondAfter(10);

        assertEquals(3_500, silence());
    }

    @Test
    void twentySecondsOfQuickResponsesRestoreTheTimeout() {
        silence();
        for (int i = 0; i < 40; i++) {
            respondAfter(500);
        }

        assertEquals(2_000, silence());
    }

    @Test
    void aSlowResponseBeginsThoseSecondsAgain() {
        silence();
        loop.advance(19_000);
        respondAfter(1_000);
        respondAfter(500);

        assertEquals(3_500, silence());
    }

    @Test
    void aStreamWhoseHelloIsLateStaysWhileItsCallsAreRefused() {
        call();
        loop.advance(2_500);
        call();
        loop.advance(2_000);
        assertEquals(List.of(Reason.REASON_NO_LEADER, Reason.REASON_NO_LEADER), outcomes);
        assertEquals(2, streams.size());

        respondAfter(10);
        assertEquals(2, streams.size());
    }

    @Test
    void echoesStretchOtherTimeoutsWhileTheLinkIsSlow() {
        long usualNanos = TimeUnit.MILLISECONDS.toNanos(1_500);
        link.keepWarm();
        loop.advance(2_000);
        streams.get(0).respond(0);
        assertEquals(TimeUnit.SECONDS.toNanos(10), roundTrips.timeoutNanos(LEADER, usualNanos));

        link.keepWarm();
        loop.advance(215);
        streams.get(0).respond(0);
        assertEquals(usualNanos, roundTrips.timeoutNanos(LEADER, usualNanos));
    }

    /** Returns for how many milliseconds an open stream waits for a response that never comes. */
    private long silence() {
        callOnOpenStream();
        long startMillis = loop.wallMillis();
        while (outcomes.isEmpty() && loop.wallMillis() - startMillis < 60_000) {
            loop.advance(100);
        }
        long millis = loop.wallMillis() - startMillis;
        assertEquals(List.of(Reason.REASON_OUTCOME_UNKNOWN), outcomes);
        loop.advance(1_000);
        return millis;
    }

    private void respondAfter(long millis) {
        Stream stream = callOnOpenStream();
        long call = stream.lastCall;
        loop.advance(millis);
        stream.respond(call);
        assertEquals(List.of(Reason.REASON_UNSPECIFIED), outcomes);
    }

    private Stream callOnOpenStream() {
        // The watchdog's tick of the previous call must not shift the next one's.
        loop.advance(outcomes.isEmpty() ? 0 : 500);
        outcomes.clear();
        call();
        Stream stream = streams.get(streams.size() - 1);
        stream.respond(0);
        return stream;
    }

    private void call() {
        link.inquire(
                SHARD,
                outcome -> outcomes.add(
                        outcome instanceof PublishOutcome.Refused refused
                                ? refused.error().getReason()
                                : Reason.REASON_UNSPECIFIED));
    }

    /** The leader's side, which responds only when the test says so. */
    private static final class Stream extends ClientCall<ForwardFrame, ForwardResult> {
        private Listener<ForwardResult> listener;
        private long lastCall;

        void respond(long call) {
            listener.onMessage(ForwardResult.newBuilder().setCallId(call).build());
        }

        @Override
        public void start(Listener<ForwardResult> responses, Metadata headers) {
            listener = responses;
        }

        @Override
        public void sendMessage(ForwardFrame frame) {
            lastCall = frame.getGroup().isEmpty() ? lastCall : frame.getCallId();
        }

        @Override
        public void request(int messages) {}

        @Override
        public void cancel(String message, Throwable cause) {}

        @Override
        public void halfClose() {}
    }

    private final class Connection extends ManagedChannel {
        @Override
        @SuppressWarnings("unchecked")
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            Stream stream = new Stream();
            streams.add(stream);
            return (ClientCall<Q, R>) stream;
        }

        @Override
        public String authority() {
            return "leader";
        }

        @Override
        public ManagedChannel shutdown() {
            return this;
        }

        @Override
        public ManagedChannel shutdownNow() {
            return this;
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}

package dev.skein.server.grpc;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.client.v1.MessagingGrpc;
import dev.skein.proto.client.v1.PublishRequest;
import dev.skein.proto.client.v1.ServerFrame;
import dev.skein.proto.client.v1.Start;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.client.v1.SubscribeRequest;
import dev.skein.proto.client.v1.SubscribeResponse;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.server.loopback.LoopbackCluster;
import dev.skein.server.loopback.ScriptedClient;
import dev.skein.server.messaging.fanout.FanoutLimits;
import dev.skein.server.messaging.session.SessionLimits;
import dev.skein.server.messaging.session.SessionRegistry;
import dev.skein.wire.Errors;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/** Liveness, backpressure, limits and draining of the {@code Subscribe} RPC. */
@Timeout(60)
class SubscribeStreamIT {

    /** 24 MB in all, more than the largest HTTP/2 window. */
    private static final int BATCHES = 60;

    private static final int BATCH = 100;

    @Test
    void responsesHaveTheFieldNumbersOfSessionFrames() {
        SubscribeResponse.getDescriptor()
                .getFields()
                .forEach(field -> assertEquals(
                        field.getMessageType(),
                        ServerFrame.getDescriptor()
                                .findFieldByNumber(field.getNumber())
                                .getMessageType()));
    }

    @Test
    void outlivesASessionThatSendsNoPings() {
        try (var cluster = cluster(new SessionLimits(10, 10, 100, 3, 30_000))) {
            Iterator<SubscribeResponse> quiet = subscribe(cluster, request());
            Iterator<SubscribeResponse> withHeartbeats =
                    subscribe(cluster, request().setHeartbeatMs(1));
            assertTrue(quiet.next().hasSubscribed() && quiet.next().hasCaughtUp());
            ScriptedClient silent = cluster.stranger(0);
            eventually("the silent session has ended", silent::hasEnded);

            assertTrue(withHeartbeats.next().hasSubscribed()
                    && withHeartbeats.next().hasCaughtUp());
            assertTrue(withHeartbeats.next().hasHeartbeat());
            publish(cluster, 1);
            assertTrue(quiet.next().hasMessages());
        }
    }

    @Test
    void aReaderThatStopsIsCutOffAndResumesWithoutLoss() {
        try (var cluster = cluster(new SessionLimits(10, 10, 500, 60, 1_000))) {
            publish(cluster, BATCHES);
            Iterator<SubscribeResponse> stopped = subscribe(cluster, request());
            assertTrue(stopped.next().hasSubscribed());
            eventually("the stream has ended", () -> sessions(cluster).count() == 0);

            long[] last = {0};
            assertEquals(
                    Reason.REASON_SLOW_CONSUMER,
                    errorOf(() -> stopped.forEachRemaining(next -> take(next, last)))
                            .getReason());
            assertTrue(last[0] < BATCHES * BATCH, "the server buffered everything");
            Iterator<SubscribeResponse> resumed =
                    subscribe(cluster, request().setStart(Start.newBuilder().setSerial(last[0] + 1)));
            while (last[0] < BATCHES * BATCH) {
                take(resumed.next(), last);
            }
        }
    }

    @Test
    void drainingEndsTheStreamWithOtherEndpoints() {
        try (var cluster = cluster(SessionLimits.DEFAULT)) {
            Iterator<SubscribeResponse> stream = subscribe(cluster, request());
            assertTrue(stream.next().hasSubscribed());
            sessions(cluster).drain(Duration.ofMillis(10), List.of("b:7201", "c:7201"));

            Error end = errorOf(() -> stream.forEachRemaining(next -> {}));
            assertEquals(Reason.REASON_DRAINING, end.getReason());
            assertEquals("b:7201,c:7201", end.getMetadataOrThrow(Errors.ENDPOINTS));
            assertEquals(0, sessions(cluster).count());
            assertEquals(
                    Reason.REASON_DRAINING,
                    errorOf(subscribe(cluster, request())::next).getReason());
        }
    }

    @Test
    void countsAsASessionUntilItIsCancelled() throws Exception {
        try (var cluster = cluster(new SessionLimits(1, 10, 500, 3, 30_000))) {
            try (Context.CancellableContext call = Context.current().withCancellation()) {
                assertTrue(call.call(() -> subscribe(cluster, request())).next().hasSubscribed());
                assertEquals(
                        Reason.REASON_OVERLOADED,
                        errorOf(subscribe(cluster, request())::next).getReason());
            }
            eventually("the stream is gone", () -> sessions(cluster).count() == 0);
        }
    }

    private static LoopbackCluster cluster(SessionLimits limits) {
        return LoopbackCluster.start(1, 1, limits, FanoutLimits.DEFAULT);
    }

    private static SessionRegistry sessions(LoopbackCluster cluster) {
        return cluster.node(0).messaging().sessions();
    }

    private static SubscribeRequest.Builder request() {
        return SubscribeRequest.newBuilder()
                .setChannel("room")
                .setStart(Start.newBuilder().setSerial(1));
    }

    private static Iterator<SubscribeResponse> subscribe(LoopbackCluster cluster, SubscribeRequest.Builder request) {
        return MessagingGrpc.newBlockingStub(cluster.node(0).channel()).subscribe(request.build());
    }

    private static void publish(LoopbackCluster cluster, int batches) {
        String[] texts = Collections.nCopies(BATCH, "x".repeat(4_000)).toArray(String[]::new);
        for (int i = 0; i < batches; i++) {
            MessagingGrpc.newBlockingStub(cluster.node(0).channel())
                    .publish(PublishRequest.newBuilder()
                            .setPublish(ScriptedClient.plain(0, texts))
                            .build());
        }
    }

    private static void take(SubscribeResponse response, long[] last) {
        for (StoredMessage message : response.getMessages().getMessagesList()) {
            assertEquals(++last[0], message.getSerial());
        }
    }

    private static Error errorOf(Executable call) {
        return Errors.fromThrowable(assertThrows(StatusRuntimeException.class, call));
    }
}

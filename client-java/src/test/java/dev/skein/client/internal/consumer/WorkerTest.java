package dev.skein.client.internal.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.client.ConsumeOptions;
import dev.skein.client.Delivery;
import dev.skein.client.OutgoingMessage;
import dev.skein.client.Reason;
import dev.skein.client.RetryAdvice;
import dev.skein.client.SkeinException;
import dev.skein.proto.client.v1.ConsumeResponse;
import dev.skein.proto.client.v1.Pong;
import dev.skein.proto.client.v1.RemovedDeliveries;
import dev.skein.proto.client.v1.Settle;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

class WorkerTest {
    private static final ConsumeOptions AUTOMATIC = ConsumeOptions.concurrency(2);
    private static final ConsumeOptions MANUAL = AUTOMATIC.withManualAcknowledgement();
    private final SkeinException connectionLost = new SkeinException(Reason.UNAVAILABLE, "lost", false);

    @Test
    void acknowledgesOnReturnInOneFrame() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.stream().deliver("a1", "a2", "b1", "a3");

        assertEquals(List.of("a1", "a2", "b1", "a3"), test.handled());
        assertEquals(1, test.stream().settles.size());
        assertEquals(List.of(1L, 2L, 3L, 4L), test.stream().sent(Settle::getAcknowledgeList));
    }

    @Test
    void aDeliveryKeepsItsContentWhileItWaits() {
        ScriptedWorker test = new ScriptedWorker(MANUAL, delivery -> {});
        test.stream().deliver("a1", "a2", "b3");
        test.pass(Duration.ofSeconds(2));

        test.deliveries.get(0).acknowledge();
        test.run();

        assertEquals(List.of("a1", "b3", "a2"), test.handled());
        assertEquals(1, test.deliveries.get(2).message().position().epoch());
    }

    @Test
    void aRemovedMessageIsReleasedUnlessTheHandlerHasIt() {
        ScriptedWorker test = new ScriptedWorker(MANUAL, delivery -> {});
        test.stream().deliver("a1", "a2");
        test.stream()
                .receive(ConsumeResponse.newBuilder()
                        .setRemoved(RemovedDeliveries.newBuilder().addIds(1).addIds(2)));

        test.deliveries.get(0).acknowledge();
        test.run();

        assertEquals(List.of("a1"), test.handled());
        assertEquals(List.of(1L), test.stream().sent(Settle::getAcknowledgeList));
        assertEquals(List.of(2L), test.stream().sent(Settle::getReleaseList));
    }

    @Test
    void aMalformedFrameEndsTheStream() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});

        test.stream().events.frame(new byte[] {0x12, 0x7f});

        assertTrue(test.stream().closed);
    }

    @Test
    void aChannelWaitsForItsUnsettledMessageAndOthersDoNot() {
        ScriptedWorker test = new ScriptedWorker(MANUAL, delivery -> {});
        test.stream().deliver("a1", "a2", "b1");
        assertEquals(List.of("a1", "b1"), test.handled());

        CompletableFuture<Void> acknowledged = test.deliveries.get(0).acknowledge();
        test.run();
        assertEquals(List.of("a1", "b1", "a2"), test.handled());
        assertFalse(acknowledged.isDone());
        test.stream().confirm();
        assertTrue(acknowledged.isDone() && !acknowledged.isCompletedExceptionally());
    }

    @Test
    void messagesBehindARejectedOneAreNotHandledEvenIfTheyArriveLater() {
        ScriptedWorker test = new ScriptedWorker(MANUAL, delivery -> {});
        test.stream().deliver("a1", "a2");
        test.deliveries.get(0).reject(Duration.ofSeconds(7));
        test.stream().deliver("a3");
        test.stream().revoke(2L, 3L);
        test.stream().deliver("a1");
        test.stream().confirm();

        assertEquals(List.of("a1", "a1"), test.handled());
        assertEquals(7_000, test.stream().sent(Settle::getRejectList).get(0).getDelayMs());
    }

    @Test
    void anErrorInTheHandlerRejectsWithItsText() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {
            throw new LinkageError("broken");
        });
        test.stream().deliver("a1", "a2");

        assertEquals(List.of("a1"), test.handled());
        assertEquals(
                "java.lang.LinkageError: broken",
                test.stream().sent(Settle::getRejectList).get(0).getReason());
        assertEquals(List.of(), test.stream().sent(Settle::getAcknowledgeList));
    }

    @Test
    void extendsLeasesUntilTheProcessingTimeout() {
        ScriptedWorker test = new ScriptedWorker(MANUAL.withProcessingTimeout(Duration.ofSeconds(10)), delivery -> {});
        test.stream().deliver("a1", "a2");

        test.pass(Duration.ofSeconds(10));
        assertTrue(test.deliveries.get(0).isLeased());
        List<Long> extended = test.stream().sent(Settle::getExtendList);
        test.pass(Duration.ofSeconds(4));
        assertFalse(test.deliveries.get(0).isLeased());
        assertEquals(extended, test.stream().sent(Settle::getExtendList));
    }

    @Test
    void releasesWhatWaitsTooLongForABusyHandler() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.busy = true;
        test.stream().deliver("a1", "a2", "b1");
        test.pass(Duration.ofSeconds(6));

        assertEquals(List.of(1L, 3L), test.stream().sent(Settle::getReleaseList));
    }

    @Test
    void doesNotStartOnALeaseThatExpiredWhileTheProcessWasSuspended() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.busy = true;
        test.stream().deliver("a1", "a2");
        test.freeze(Duration.ofSeconds(4));
        test.busy = false;
        test.run();
        test.stream().answerPings();

        assertEquals(List.of(), test.handled());
    }

    @Test
    void doesNotStartOnLeasesThatWereRevokedWhileTheProcessWasSuspended() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.busy = true;
        test.stream().deliver("a1", "b1");

        test.freeze(Duration.ofSeconds(1));
        test.busy = false;
        test.stream().deliver("c1");
        test.stream().revoke(1L, 3L);
        test.stream().answerPings();

        assertEquals(List.of("b1"), test.handled());
    }

    @Test
    void doesNotStartOnWhatAStalledNodeSendsJustBeforeRevokingIt() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});

        test.passSilently(Duration.ofSeconds(1));
        test.stream().receive(ConsumeResponse.newBuilder().setPong(Pong.getDefaultInstance()));
        test.stream().deliver("a1", "b1");
        test.stream().revoke(1L);
        test.stream().answerPings();

        assertEquals(List.of("b1"), test.handled());
    }

    @Test
    void reportsDeliveriesOnlyOnceItsPongsAreOnTime() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.passSilently(Duration.ofSeconds(1));
        test.stream().deliver("a1", "b1");
        test.passSilently(Duration.ofMillis(300));
        assertEquals(0, test.stream().received);

        test.stream().answerPings();

        assertEquals(List.of("a1", "b1"), test.handled());
        assertEquals(2, test.stream().received);
    }

    @Test
    void keepsADeliveryThatWaitsForASlowLink() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.passSilently(Duration.ofSeconds(1));
        for (char channel = 'a'; channel <= 'h'; channel++) {
            test.stream().deliver(channel + "1");
            test.passSilently(Duration.ofSeconds(1));
        }

        test.stream().answerPings();

        assertEquals(List.of(), test.stream().sent(Settle::getReleaseList));
        assertEquals(8, test.handled().size());
    }

    @Test
    void aDeliveryAfterAQuietSpellWaitsForNoRoundTrip() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        for (int serial = 1; serial <= 20; serial++) {
            test.pass(Duration.ofMillis(1_000 + 50 * serial));
            test.stream().deliver("a" + serial);
            assertEquals(serial, test.handled().size());
        }
    }

    @Test
    void aLostStreamLeavesSentAcknowledgementsUnknownAndFencesTheRest() {
        ScriptedWorker test = new ScriptedWorker(MANUAL, delivery -> {});
        test.stream().deliver("a1", "b1", "b2");
        CompletableFuture<Void> sent = test.deliveries.get(0).acknowledge();
        test.run();
        test.stream().events.ended(connectionLost);
        CompletableFuture<Void> late = test.deliveries.get(1).acknowledge();
        test.freeze(Duration.ofMillis(100));
        test.run();

        assertTrue(failure(sent).outcomeUnknown());
        assertEquals(Reason.LEASE_EXPIRED, failure(late).reason());
        test.stream().join();
        test.stream().deliver("b1");
        assertEquals(List.of("a1", "b1", "b1"), test.handled());
    }

    @Test
    void aSilentNodeIsLeftSoonOnlyIfTheSessionHasLeftItToo() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.stream().deliver("a1");
        test.passSilently(Duration.ofSeconds(3));
        assertFalse(test.stream().closed);

        test.workers.detached();
        test.passSilently(Duration.ofMillis(300));
        assertTrue(test.stream().closed);
    }

    @Test
    void aSilentStreamIsReplacedEventually() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.stream().deliver("a1");
        test.passSilently(Duration.ofSeconds(8));

        assertTrue(test.streams.get(0).closed);
        assertEquals(2, test.streams.size());
    }

    @Test
    void theOldStreamFinishesItsDeliveriesWhenTheSessionMoves() {
        ScriptedWorker test = new ScriptedWorker(MANUAL, delivery -> {});
        ScriptedWorker.Stream old = test.stream();
        old.deliver("a1", "a2");
        test.workers.attached("b:1");
        test.stream().join();
        assertEquals("b:1", test.stream().endpoint);
        assertEquals(0, old.credit);
        assertFalse(old.finished);

        test.deliveries.get(0).acknowledge();
        test.run();
        assertEquals(List.of(1L), old.sent(Settle::getAcknowledgeList));
        assertEquals(List.of(2L), old.sent(Settle::getReleaseList));
        assertTrue(old.finished);
    }

    @Test
    void aStopEndsAtItsTimeoutIfADeliveryIsNeverSettled() {
        ScriptedWorker test = new ScriptedWorker(MANUAL.withCloseTimeout(Duration.ofSeconds(2)), delivery -> {});
        test.stream().deliver("a1");
        test.worker.stop();
        test.pass(Duration.ofSeconds(1));
        assertFalse(test.worker.ended().isDone());

        test.pass(Duration.ofSeconds(2));
        assertTrue(test.worker.ended().isDone() && test.stream().closed);
    }

    @Test
    void aPermanentRefusalEndsTheWorker() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        test.stream().events.ended(new SkeinException(Reason.NOT_FOUND, "deleted", RetryAdvice.NEVER, Map.of()));
        test.run();

        assertEquals(Reason.NOT_FOUND, failure(test.worker.ended()).reason());
    }

    @Test
    void creditFollowsThroughputWithinThePrefetch() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC.withPrefetch(6), delivery -> {});
        assertEquals(2, test.stream().credit);
        test.stream().deliver("a1", "a2");
        test.stream().deliver("a3", "a4");
        assertEquals(4, test.stream().credit);
        test.stream().deliver("a5", "a6", "a7", "a8");
        assertEquals(6, test.stream().credit);
    }

    @Test
    void waitingForDeliveriesDoesNotMakeAWorkerLookSlow() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});

        deliverOnePerSecond(test, 20);

        assertTrue(test.stream().credit >= 15, () -> "credit " + test.stream().credit);
    }

    @Test
    void aStalledWorkerWithdrawsItsCreditUntilAThreadIsFree() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, delivery -> {});
        deliverOnePerSecond(test, 20);

        test.busy = true;
        test.stream().deliver("b1", "c1");
        test.pass(Duration.ofMillis(1_500));
        assertEquals(0, test.stream().credit);

        test.busy = false;
        test.run();
        assertEquals(2, test.stream().credit);
    }

    private static void deliverOnePerSecond(ScriptedWorker test, int messages) {
        for (int serial = 1; serial <= messages; serial++) {
            test.stream().deliver("a" + serial);
            test.pass(Duration.ofSeconds(1));
        }
    }

    @Test
    void aRedeliveryDerivesTheSameOutputIdsAndIsAcknowledgedAfterItsOutputs() {
        ScriptedWorker test = new ScriptedWorker(AUTOMATIC, WorkerTest::publishTwice);
        test.stream().deliver("a1");
        test.receipts.get(0).complete(null);
        test.receipts.get(1).completeExceptionally(connectionLost);
        test.run();
        assertEquals(1, test.stream().sent(Settle::getRejectList).size());
        test.stream().confirm();

        test.stream().deliver("a1", "a2");
        assertEquals(List.of(), test.stream().sent(Settle::getAcknowledgeList));
        List.copyOf(test.receipts).forEach(receipt -> receipt.complete(null));
        test.run();
        assertEquals(List.of(2L), test.stream().sent(Settle::getAcknowledgeList));
        assertEquals(test.outputs.subList(0, 2), test.outputs.subList(2, 4));
        assertEquals(4, test.outputs.stream().distinct().count());
        // Workers of different releases must agree on it.
        assertEquals(
                Optional.of("7F1xVP7PzRDKkmiZP4sQNgbH"), test.outputs.get(0).messageId());
    }

    private static void publishTwice(Delivery delivery) {
        delivery.publish("out", OutgoingMessage.of("x"));
        delivery.publish("default:out", OutgoingMessage.of("x"));
    }

    private static SkeinException failure(CompletableFuture<?> future) {
        return (SkeinException) assertThrows(CompletionException.class, () -> future.getNow(null))
                .getCause();
    }
}

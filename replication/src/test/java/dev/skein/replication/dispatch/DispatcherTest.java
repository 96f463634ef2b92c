package dev.skein.replication.dispatch;

import static dev.skein.replication.dispatch.DispatchingShard.BACKOFF_MILLIS;
import static dev.skein.replication.dispatch.DispatchingShard.LEASE_MILLIS;
import static dev.skein.replication.dispatch.DispatchingShard.changed;
import static dev.skein.replication.dispatch.DispatchingShard.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.error.v1.Reason;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.GroupStatus;
import dev.skein.replication.consumer.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DispatcherTest {

    private DispatchingShard shard = new DispatchingShard();

    @Test
    void aChannelHasOneLeaseAtATimeWhileChannelsRunInParallel() {
        shard.define(group(true, 0));
        TestWorker first = shard.worker(10);
        TestWorker second = shard.worker(10);
        shard.publish(2, "room.a", "room.b", "other");
        shard.settle();
        shard.publish(1, "room.a");
        shard.settle();
        assertEquals(List.of("room.a 1-2"), first.held());
        assertEquals(List.of("room.b 1-2"), second.held());

        Lease lease = first.take();
        first.acknowledge(lease, 1);
        assertEquals(List.of(), first.held());
        first.acknowledge(lease, 2);
        assertEquals(List.of("room.a 3"), first.held());
    }

    @Test
    void anUnorderedGroupSharesOneChannelAmongItsWorkers() {
        shard.define(group(false, 0));
        TestWorker first = shard.worker(2);
        TestWorker second = shard.worker(2);
        shard.publish(5, "room");
        shard.settle();
        assertEquals(List.of("room 1", "room 3"), first.held());
        assertEquals(List.of("room 2", "room 4"), second.held());

        second.acknowledge(second.take());
        second.acknowledge(second.take());
        shard.failOver();
        assertEquals(List.of("room 1", "room 3", "room 5"), shard.worker(10).held());
    }

    @Test
    void aQuietChannelTakesTurnsWithBacklogsThatExceedTheBuffer() {
        shard.define(group(false, 0));
        for (int i = 0; i < 60; i++) {
            shard.publish(100, "room.a", "room.b", "room.c", "room.d", "room.e", "room.f");
        }
        shard.publish(1, "room.quiet");
        TestWorker worker = shard.worker(1);

        List<String> delivered = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            delivered.addAll(worker.held());
            worker.acknowledgeAll();
            shard.run(100);
        }

        assertTrue(delivered.contains("room.quiet 1"), delivered::toString);
        List<String> busy = delivered.stream()
                .filter(lease -> lease.startsWith("room.a"))
                .limit(8)
                .toList();
        assertEquals(
                IntStream.rangeClosed(1, 8)
                        .mapToObj(serial -> "room.a " + serial)
                        .toList(),
                busy);
    }

    @Test
    void anAcknowledgementIsConfirmedOnlyAfterItIsApplied() {
        TestWorker worker = workerWith(group(true, 0), 1);
        shard.holdsCommits = true;
        worker.acknowledge(worker.take());
        assertEquals(List.of(), worker.confirmed);

        shard.commitNext();
        shard.settle();
        assertEquals(1, worker.confirmed.size());
        shard.failOver();
        assertEquals(List.of(), shard.worker(10).held());
    }

    @Test
    void acknowledgementsGatherAfterALargeCommitWhileDeliveryGoesOn() {
        shard.define(group(true, 0));
        shard.publish(500, "room");
        TestWorker worker = shard.worker(10_000);
        worker.acknowledgeAll();
        long entries = shard.entries();
        for (int i = 0; i < 3; i++) {
            shard.publish(1, "room");
            shard.settle();
            assertEquals(1, worker.acknowledgeAll());
        }
        assertEquals(1, worker.confirmed.size());

        shard.run(40);

        assertEquals(4, worker.confirmed.size());
        assertEquals(entries + 3 + 1, shard.entries(), "three publishes and one commit");
    }

    @Test
    void aLostCommitConfirmsNothingAndVoidsTheCommitsBehindIt() {
        TestWorker worker = workerWith(group(true, 0), 2);
        Lease lease = worker.take();
        shard.holdsCommits = true;
        worker.acknowledge(lease, 1);
        worker.acknowledge(lease, 2);
        shard.run(50);
        shard.loseNext();
        shard.holdsCommits = false;
        shard.run(1_000);

        assertEquals(List.of(), worker.confirmed);
        assertEquals(Reason.REASON_NO_LEADER, worker.error.orElseThrow().getReason());
        assertEquals(List.of("room 1-2"), shard.worker(10).held());
    }

    @Test
    void aLeaderThatIsDeposedWhileItReadsDeliversNothing() {
        shard.deposedWhileReading = true;
        TestWorker worker = workerWith(group(true, 0), 1);

        assertEquals(List.of(), worker.held());
        assertEquals(Reason.REASON_NO_LEADER, worker.error.orElseThrow().getReason());
    }

    @Test
    void aLeaderDeliversNothingUntilAQuorumHasConfirmedIt() {
        shard.confirmed = false;
        TestWorker worker = workerWith(group(true, 0), 1);
        shard.run(1_000);
        assertEquals(List.of(), worker.held());

        shard.confirmed = true;
        shard.confirmation.complete(null);
        shard.settle();
        assertEquals(List.of("room 1"), worker.held());
    }

    @Test
    void aRejectedMessageComesAgainAloneWithBackoffAndBlocksOnlyItsChannel() {
        TestWorker worker = workerWith(group(true, 0), 3);
        worker.reject(worker.take());
        shard.publish(1, "room", "room.b");
        shard.run(BACKOFF_MILLIS - 1);
        assertEquals(List.of("room.b 1"), worker.held());
        worker.acknowledgeAll();

        shard.run(1);
        assertEquals(List.of("room 1 #2"), worker.held());
        worker.reject(worker.take());
        shard.run(2 * BACKOFF_MILLIS - 1);
        assertEquals(List.of(), worker.held());
        shard.run(1);
        assertEquals(List.of("room 1 #3"), worker.held());
        worker.acknowledgeAll();
        assertEquals(List.of("room 2-4"), worker.held());
    }

    @Test
    void theDeliveryCountAndTheRequestedDelaySurviveAFailover() {
        TestWorker worker = workerWith(group(true, 0), 1);
        worker.link.reject(worker.take().id(), Duration.ofSeconds(30), "later");
        shard.run(10_000);
        shard.failOver();

        TestWorker next = shard.worker(10);
        shard.run(19_999);
        assertEquals(List.of(), next.held());
        shard.run(1);
        assertEquals(List.of("room 1 #2"), next.held());
    }

    @Test
    void aFailureSurvivesFailoversWhileAnEarlierMessageOfAnotherChannelIsOpen() {
        TestWorker worker = workerWith(group(true, 0), 1);
        shard.publish(1, "room.b");
        shard.settle();
        worker.reject(worker.leases.removeLast());
        shard.failOver();
        shard.run(2 * BACKOFF_MILLIS);
        shard.failOver();
        assertEquals(List.of("room 1", "room.b 1 #2"), shard.worker(10).held());
    }

    @Test
    void anExpiredLeaseIsFencedAndGoesToAnotherWorker() {
        TestWorker stuck = workerWith(group(true, 0), 1);
        TestWorker other = shard.worker(0);
        Lease lease = stuck.take();
        shard.run(LEASE_MILLIS + BACKOFF_MILLIS);
        assertEquals(List.of(lease.id()), stuck.expired);
        assertEquals(List.of(), stuck.held());

        other.link.credit(1);
        shard.settle();
        stuck.acknowledge(lease);
        assertEquals(List.of(new Ack(lease.id(), 1)), stuck.fenced);
        assertEquals(List.of("room 1 #2"), other.held());
        assertEquals(1, shard.status().lagMessages());
    }

    @Test
    void aLeasesTimeBeginsWhenItHasArrived() {
        shard.define(group(true, 0));
        TestWorker worker = shard.worker(10);
        worker.link.arrived(0, 1 << 20);
        shard.publish(1, "room");
        shard.run(3 * LEASE_MILLIS + LEASE_MILLIS / 2);
        Lease lease = worker.take();

        worker.link.arrived(lease.id(), 1 << 20);
        shard.run(LEASE_MILLIS - 200);
        assertEquals(List.of(), worker.expired);
        shard.run(400);
        assertEquals(List.of(lease.id()), worker.expired);
    }

    @Test
    void leasesThatStayInTransitGoToAnIdleWorkerButASingleOneStays() {
        shard.define(group(true, 0));
        TestWorker slow = shard.worker(2);
        slow.link.arrived(0, 1 << 20);
        shard.publish(1, "room.a", "room.b");
        shard.run(60_000);
        assertEquals(List.of(), slow.expired);

        slow.leases.forEach(lease -> slow.link.extend(lease.id(), Duration.ofHours(1)));
        TestWorker fast = shard.worker(0);
        shard.run(1_100);
        assertEquals(List.of(), slow.expired);
        assertEquals(1, fast.starved);

        fast.link.credit(2);
        shard.run(1_100);
        assertEquals(Set.of("room.a 1", "room.b 1"), Set.copyOf(fast.held()));
        assertEquals(List.of(2L, 1L), slow.expired);

        fast.leases.forEach(fast::acknowledge);
        slow.link.credit(1);
        shard.publish(1, "room.c");
        shard.run(60_000);
        assertEquals("room.c 1", slow.held().get(2));
        assertEquals(List.of(2L, 1L), slow.expired);
    }

    @Test
    void aWorkersLinkLimitsItsLeasesAndLeavesTheRestToOthers() {
        shard.define(group(true, 0));
        TestWorker slow = shard.worker(100);
        slow.link.arrived(0, 1);
        shard.publish(5, "room.a", "room.b", "room.c");
        shard.settle();
        assertEquals(List.of("room.a 1"), slow.held());

        Lease first = slow.take();
        slow.link.arrived(first.id(), first.bytes() + 1);
        shard.settle();
        assertEquals(List.of("room.b 1"), slow.held());
        assertEquals(List.of("room.c 1-5"), shard.worker(100).held());
    }

    @Test
    void anExtensionAndAnAcknowledgementKeepALease() {
        TestWorker worker = workerWith(group(true, 0), 2);
        Lease lease = worker.take();
        worker.link.extend(lease.id(), Duration.ofMillis(2 * LEASE_MILLIS));
        shard.run(2 * LEASE_MILLIS - 200);
        worker.acknowledge(lease, 1);
        shard.run(LEASE_MILLIS - 200);
        assertEquals(List.of(), worker.expired);
        shard.run(200);
        assertEquals(List.of(lease.id()), worker.expired);
    }

    @Test
    void onlyALostWorkerCountsAsAFailure() {
        workerWith(group(true, 0), 2).link.close(false);
        TestWorker second = shard.worker(10);
        assertEquals(List.of("room 1-2"), second.held());

        second.link.close(true);
        TestWorker third = shard.worker(10);
        shard.run(BACKOFF_MILLIS);
        assertTrue(second.ended);
        assertEquals(List.of("room 1 #2"), third.held());
    }

    @Test
    void aDeadLetterIsRepeatedUntilItIsStoredAndItsMessageIsNeverDeliveredAgain() {
        TestWorker worker = workerWith(group(true, 1), 2);
        shard.holdsCommits = true;
        worker.reject(worker.take());
        assertEquals(0, shard.letters.size(), "not before the failure is stored");
        shard.holdsCommits = false;
        shard.settle();
        shard.letters.get(0).getValue().completeExceptionally(new IllegalStateException("no leader"));
        shard.run(1_000);
        shard.failOver();
        assertEquals(3, shard.letters.size(), "also without a worker");
        assertEquals(shard.letters.get(0).getKey(), shard.letters.get(2).getKey());
        assertEquals("rejected", shard.letters.get(2).getKey().reason());

        TestWorker next = shard.worker(10);
        assertEquals(List.of(), next.held());
        shard.letters.get(2).getValue().complete(null);
        shard.settle();
        assertEquals(List.of("room 2"), next.held());
        assertEquals(1, shard.status().totals().deadLetters());
    }

    @Test
    void deletedMessagesAreNotDeliveredAndUnblockTheirChannel() {
        TestWorker worker = workerWith(group(true, 0), 1);
        shard.publish(3, "room");
        shard.settle();
        shard.delete("room", 2, 2);
        worker.acknowledgeAll();
        assertEquals(List.of("room 3-4"), worker.held());

        worker.link.reject(worker.take().id(), Duration.ofHours(1), "poison");
        shard.settle();
        shard.delete("room", 3, 3);
        shard.settle();
        assertEquals(List.of("room 4"), worker.held());
    }

    @Test
    void retentionIsReportedAsAGapBeforeTheChannelsLaterMessages() {
        shard = new DispatchingShard(Retention.newBuilder().setMessagesPerChannel(2), 1 << 20);
        shard.define(group(true, 0));
        for (int i = 0; i < 5; i++) {
            shard.publish(1, "room");
            shard.settle();
        }
        assertEquals(List.of("room gap 1-3"), shard.worker(10).held());

        shard.failOver();
        TestWorker worker = shard.worker(10);
        assertEquals(List.of("room gap 1-3"), worker.held());
        worker.acknowledgeAll();
        assertEquals(List.of("room 4-5"), worker.held());
        worker.acknowledgeAll();
        shard.failOver();
        assertEquals(List.of(), shard.worker(10).held());
        assertEquals(0, shard.status().rows());
    }

    @Test
    void lagLeavesOutWhatRetentionHasRemoved() {
        shard = new DispatchingShard(Retention.newBuilder().setMessagesPerChannel(5), 1 << 20);
        shard.define(group(true, 0));
        for (int published = 1; published <= 8; published++) {
            shard.publish(1, "room");
            shard.run(1_000);
            assertEquals(Math.min(published, 5), shard.status().lagMessages());
        }
    }

    @Test
    void aGapLeavesOutWhatWasInFlightAndAcknowledged() {
        shard = new DispatchingShard(Retention.newBuilder().setMessagesPerChannel(1), 1 << 20);
        TestWorker worker = workerWith(group(true, 0), 1);
        shard.publish(1, "room");
        shard.publish(1, "room");
        shard.settle();
        assertEquals(List.of("room 1"), worker.held());
        worker.acknowledgeAll();
        assertEquals(List.of("room gap 2"), worker.held());
    }

    @Test
    void aChannelWithALongBacklogBlocksNoOtherAndCostsOneRow() {
        shard.define(group(true, 0));
        for (int i = 0; i < 50; i++) {
            shard.publish(1_000, "room.hot");
        }
        shard.publish(1, "room.quiet");
        TestWorker worker = shard.worker(10);
        assertEquals(List.of("room.hot 1-5", "room.quiet 1"), worker.held());

        worker.acknowledge(worker.leases.removeLast());
        shard.failOver();
        assertEquals(1, shard.status().rows());
        assertEquals(50_000, shard.status().lagMessages());
    }

    @Test
    void manySlowChannelsDelayAnotherOneOnlyBriefly() {
        shard.define(group(true, 0));
        String[] slow = IntStream.range(0, 20).mapToObj(i -> "room." + i).toArray(String[]::new);
        for (int i = 0; i < 30; i++) {
            shard.publish(50, slow);
        }
        shard.publish(1, "room.quiet");
        TestWorker worker = shard.worker(100_000);
        shard.run(1_000);
        assertTrue(worker.held().contains("room.quiet 1"));
    }

    @Test
    void aGroupOverManyChannelsKeepsRowsOnlyForWhatIsInFlight() {
        shard.define(group(true, 0));
        for (int from = 0; from < 100_000; from += 1_000) {
            shard.publish(
                    1,
                    IntStream.range(from, from + 1_000)
                            .mapToObj(i -> "room." + i)
                            .toArray(String[]::new));
        }
        TestWorker slow = shard.worker(3);
        slow.leases.forEach(lease -> slow.link.extend(lease.id(), Duration.ofHours(1)));
        TestWorker fast = shard.worker(2_000);
        int consumed = 0;
        while (!fast.leases.isEmpty()) {
            consumed += fast.acknowledgeAll();
            shard.run(40);
            assertEquals(3, shard.status().rows());
        }
        assertEquals(100_000 - 3, consumed);
        slow.acknowledgeAll();
        shard.run(40);
        assertEquals(0, shard.status().rows());
    }

    @Test
    void anIdleGroupWritesNothingAndOtherTrafficOnlyARareCheckpoint() {
        workerWith(group(true, 0), 1).acknowledgeAll();
        long entries = shard.entries();
        shard.run(600_000);
        assertEquals(entries, shard.entries());

        for (int i = 0; i < 150; i++) {
            shard.publish(1_000, "other");
            shard.run(1_000);
        }
        assertEquals(entries + 150 + 1, shard.entries());
    }

    @Test
    void lagCountsMatchingMessagesAndTheAgeOfTheOldest() {
        shard.define(group(true, 0));
        shard.publish(2, "room", "other");
        shard.run(3_000);
        shard.publish(3, "room.b");
        shard.run(1_000);
        assertEquals(5, shard.status().lagMessages());
        assertEquals(4_000, shard.status().lagMillis());

        TestWorker worker = shard.worker(100);
        worker.acknowledge(worker.take());
        GroupStatus status = shard.status();
        assertEquals(List.of(3L, 1_000L, 3L), List.of(status.lagMessages(), status.lagMillis(), status.inFlight()));
        assertEquals(List.of(new GroupStatus.Worker("worker", 3)), status.workers());
    }

    @Test
    void aPausedGroupTakesAcknowledgementsButDeliversNothing() {
        GroupSpec spec = group(true, 0);
        TestWorker worker = workerWith(spec, 1);
        shard.define(changed(spec, 1, spec.start(), true));
        shard.publish(1, "room");
        worker.acknowledgeAll();
        assertEquals(1, worker.confirmed.size());
        assertEquals(List.of(), worker.held());

        shard.define(spec);
        assertEquals(List.of("room 2"), worker.held());
    }

    @Test
    void aResetEndsTheLeasesAndStartsWhereItSays() {
        GroupSpec spec = group(true, 0);
        TestWorker worker = workerWith(spec, 2);
        long index = shard.entries();
        shard.run(1_000);
        shard.publish(1, "other", "room");
        long millis = shard.shard.machine.logTimeMillis();

        shard.define(changed(spec, 2, new GroupSpec.Start(index, shard.shard.machine.epoch(), 0), false));
        assertTrue(worker.ended);
        assertEquals(List.of("room 3"), shard.worker(10).held());
        shard.define(changed(spec, 3, new GroupSpec.Start(shard.entries(), shard.shard.machine.epoch(), 0), false));
        assertEquals(List.of(), shard.worker(10).held());
        shard.define(changed(spec, 4, GroupSpec.Start.since(millis), false));
        assertEquals(List.of("room 3"), shard.worker(10).held());
        shard.define(changed(spec, 5, GroupSpec.Start.EARLIEST, false));
        assertEquals(List.of("room 1-3"), shard.worker(10).held());
    }

    @Test
    void anIndexOfAnotherEpochSkipsNothingThatWasPublishedAfterTheStart() {
        shard.publish(1, "room");
        long started = shard.shard.machine.logTimeMillis() + 1;
        shard.run(1_000);
        shard.publish(2, "room");

        GroupSpec.Start lost = new GroupSpec.Start(600, shard.shard.machine.epoch() + 1, started);
        shard.define(changed(group(true, 0), 1, lost, false));

        assertEquals(List.of("room 2-3"), shard.worker(10).held());
    }

    @Test
    void aDeletedGroupLeavesNoState() {
        TestWorker worker = workerWith(group(true, 0), 1);
        shard.define();
        assertTrue(worker.ended);
        assertEquals(Map.of(), shard.shard.machine.consumers().headers());
        assertTrue(shard.worker(1).ended);
        assertTrue(shard.askStatus().isCompletedExceptionally());
    }

    @Test
    void aWorkerLearnsOnceThatItNeedsCreditAndCanTakeItBack() {
        shard.define(group(true, 0));
        TestWorker worker = shard.worker(0);
        assertEquals(0, worker.starved);
        shard.publish(1, "room");
        shard.run(1_000);
        assertEquals(1, worker.starved);

        worker.link.credit(5);
        worker.link.recallCredit(10);
        shard.settle();
        assertEquals(List.of("room 1"), worker.held());
        assertEquals(4, worker.returnedCredit);
    }

    @Test
    void aWorkerIsAskedForCreditWhenItsLeaseLeavesMessagesWaiting() {
        shard.define(group(true, 0));
        TestWorker worker = shard.worker(1);
        shard.publish(1, "room");
        shard.settle();
        shard.publish(10, "room");
        shard.settle();
        assertEquals(0, worker.starved);

        worker.link.credit(4);
        worker.acknowledge(worker.take());
        assertEquals(List.of("room 2-3"), worker.held());
        assertEquals(1, worker.starved);

        worker.link.credit(20);
        worker.acknowledge(worker.take());
        assertEquals(List.of("room 4-11"), worker.held());
        assertEquals(1, worker.starved);
    }

    @Test
    void aLaggingChannelStaysWithTheFastestWorkerUntilThatFails() {
        shard.define(group(true, 0));
        TestWorker far = shard.worker(2);
        TestWorker near = shard.worker(2);
        shard.publish(20, "room");
        shard.settle();
        shard.run(200);
        assertEquals(1, far.acknowledgeAll());

        for (int i = 0; i < 5; i++) {
            shard.run(10);
            assertEquals(1, near.acknowledgeAll());
            assertEquals(List.of(), far.held());
        }

        near.link.reject(near.take().id(), Duration.ofMillis(10), "rejected");
        shard.run(100);
        assertEquals(List.of("room 7 #2"), far.held());
    }

    private TestWorker workerWith(GroupSpec spec, int messages) {
        shard.define(spec);
        shard.publish(messages, "room");
        return shard.worker(100);
    }
}

package dev.skein.replication.dispatch;

import static dev.skein.replication.dispatch.DispatchingShard.BACKOFF_MILLIS;
import static dev.skein.replication.dispatch.DispatchingShard.GROUP;
import static dev.skein.replication.dispatch.DispatchingShard.LEASE_MILLIS;
import static dev.skein.replication.dispatch.DispatchingShard.changed;
import static dev.skein.replication.dispatch.DispatchingShard.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.admin.v1.FailingMessage;
import dev.skein.replication.consumer.GroupSpec;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.ShardWorker;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FailingMessagesTest {
    private final DispatchingShard shard = new DispatchingShard();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyTheSuspectThatALostWorkerHeldBecomesADeadLetter(boolean ordered) {
        shard.define(group(ordered, 1));
        shard.publish(1, "room.a", "room.b");
        shard.worker(10).link.close(true);
        shard.run(BACKOFF_MILLIS);
        shard.failOver();
        TestWorker second = shard.worker(10);
        assertEquals(
                List.of(true, true), second.leases.stream().map(Lease::suspect).toList());

        Lease poison = second.take();
        second.link.reject(poison.id(), Duration.ofMillis(-1), ShardWorker.WORKER_LOST);
        second.link.close(true);
        shard.run(2 * BACKOFF_MILLIS);
        assertEquals(
                List.of(poison.channel()),
                shard.letters.stream().map(letter -> letter.getKey().channel()).toList());
        assertEquals(1, shard.worker(10).held().size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLostWorkerLeavesAMessageAllItsRejections(boolean ordered) {
        workerWith(group(ordered, 2)).link.close(true);
        TestWorker worker = shard.worker(10);
        for (int letters : new int[] {0, 1}) {
            shard.run(2 * BACKOFF_MILLIS);
            worker.reject(worker.take());
            assertEquals(letters, shard.letters.size());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEarlyRetryUsesNoAttemptAndDoesNotPutOffTheRegularOne(boolean ordered) {
        TestWorker worker = workerWith(group(ordered, 2));
        worker.reject(worker.take());
        for (int i = 0; i < 4; i++) {
            worker.link.retryWaiting();
            shard.settle();
            worker.reject(worker.take());
            shard.run(BACKOFF_MILLIS / 4);
        }
        assertEquals(List.of("room 1 #2"), worker.held());
        worker.reject(worker.take());
        assertEquals(1, shard.letters.size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aResumeEndsARequestedDelayButASuccessDoesNot(boolean ordered) {
        GroupSpec spec = group(ordered, 0);
        TestWorker worker = workerWith(spec);
        shard.publish(1, "room.b");
        shard.settle();
        worker.link.release(worker.take().id(), Duration.ofHours(1));
        worker.link.reject(worker.take().id(), Duration.ofHours(1), "later");
        worker.link.retryWaiting();
        shard.run(10_000);
        assertEquals(List.of(), worker.held());

        shard.define(changed(spec, 1, spec.start(), true));
        shard.define(spec);
        assertEquals(List.of("room 1", "room.b 1 #2"), worker.held());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewLimitAppliesAtOnceButRevivesNoDeadLetter(boolean ordered) {
        TestWorker worker = workerWith(group(ordered, 0));
        worker.reject(worker.take());
        shard.define(group(ordered, 1));
        worker.reject(worker.take());
        shard.letters.get(0).getValue().completeExceptionally(new IllegalStateException("no leader"));
        assertEquals("no leader", shard.status().failing().get(0).getProblem());

        shard.define(group(ordered, 9));
        shard.failOver();
        assertEquals(List.of(), shard.worker(10).held());
    }

    @Test
    void aNewLeaderListsRetriesAndSkipsFailuresThatItHasNotRead() {
        shard.define(group(false, 0));
        shard.publish(3, "room");
        TestWorker worker = shard.worker(3);
        worker.leases.forEach(lease -> worker.link.reject(lease.id(), Duration.ofHours(1), "bad"));
        shard.settle();
        shard.failOver();
        assertEquals(
                List.of("bad", "bad", "bad"),
                shard.status().failing().stream().map(FailingMessage::getReason).toList());

        shard.dispatch.retry(GROUP, "default:room", 2);
        shard.dispatch.skip(GROUP, "default:room", 3);
        assertEquals(List.of("room 2 #2"), shard.worker(10).held());
        assertEquals(3, shard.letters.get(0).getKey().message().serial());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSkipTakesAFailingMessageFromItsWorker(boolean ordered) {
        TestWorker worker = workerWith(group(ordered, 0));
        worker.reject(worker.take());
        shard.run(BACKOFF_MILLIS);
        shard.holdsCommits = true;
        var skipped = shard.dispatch.skip(GROUP, "default:room", 1);
        shard.settle();
        assertFalse(skipped.isDone());

        shard.holdsCommits = false;
        shard.settle();
        assertEquals(1, skipped.getNow(0));
        assertEquals(List.of(worker.take().id()), worker.expired);
        assertEquals(1, shard.letters.size());
    }

    @Test
    void aWorkerKeepsTheLeaseTimeThatItWasTold() {
        shard.define(group(true, 0));
        TestWorker worker = shard.worker(1);
        worker.link.leaseAtLeast(Duration.ofMillis(2 * LEASE_MILLIS));
        shard.publish(1, "room");
        shard.run(2 * LEASE_MILLIS - 200);
        assertEquals(List.of(), worker.expired);
    }

    @Test
    void aFailureIsStoredForAChannelWithAStarInItsName() {
        GroupSpec usual = group(true, 0);
        ChannelPattern star = ChannelPattern.parse("default:room\\*");
        shard.define(new GroupSpec(GROUP, 1, star, usual.start(), true, false, usual.lease(), usual.retries()));
        shard.publish(1, "room*", "room");
        TestWorker worker = shard.worker(10);
        worker.reject(worker.take());
        shard.run(BACKOFF_MILLIS);
        assertEquals(List.of("room* 1 #2"), worker.held());
    }

    private TestWorker workerWith(GroupSpec spec) {
        shard.define(spec);
        shard.publish(1, "room");
        return shard.worker(100);
    }
}

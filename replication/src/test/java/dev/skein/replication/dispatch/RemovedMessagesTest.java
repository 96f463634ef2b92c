package dev.skein.replication.dispatch;

import static dev.skein.replication.dispatch.DispatchingShard.group;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.proto.admin.v1.Retention;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RemovedMessagesTest {
    private DispatchingShard shard = new DispatchingShard();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDeletedMessageIsReportedToItsWorkerAndIsNeitherLagNorAFailure(boolean ordered) {
        shard.define(group(ordered, 1));
        shard.publish(3, "room");
        TestWorker worker = shard.worker(100);
        shard.delete("room", 1, 2);
        assertEquals(1, shard.status().lagMessages());
        assertEquals(List.of(1L, 2L), worker.removed);

        worker.reject(worker.take());
        worker.link.close(false);
        assertEquals(List.of("room 3"), shard.worker(100).held());
        assertEquals(0, shard.status().totals().failed());
    }

    @Test
    void aDeletedMessageInProgressIsNotOvertaken() {
        shard.define(group(true, 0));
        shard.publish(1, "room");
        TestWorker busy = shard.worker(1);
        shard.delete("room", 1, 1);
        shard.publish(1, "room");
        TestWorker other = shard.worker(10);
        assertEquals(List.of(), other.held());

        busy.acknowledge(busy.take());
        assertEquals(List.of("room 2"), other.held());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aWorkerWithoutCreditLearnsOfExpiryAndRetention(boolean ordered) {
        shard = new DispatchingShard(Retention.newBuilder().setMessagesPerChannel(1), 1 << 20);
        shard.define(group(ordered, 0));
        shard.publishExpiring("room.a", 1_000);
        shard.publish(1, "room.b");
        TestWorker worker = shard.worker(2);
        shard.run(999);
        assertEquals(0, worker.removed.size());
        shard.run(1);
        assertEquals(1, worker.removed.size());

        shard.publish(1, "room.b");
        shard.settle();
        assertEquals(2, worker.removed.size());
    }

    @Test
    void anExpiredMessageDoesNotBlockItsChannelForTheRestOfItsDelay() {
        shard.define(group(true, 0));
        shard.publishExpiring("room", 1_000);
        shard.publish(1, "room");
        TestWorker worker = shard.worker(100);
        worker.link.reject(worker.take().id(), Duration.ofHours(1), "later");
        shard.run(1_000);
        assertEquals(List.of("room 2"), worker.held());
    }

    @Test
    void deletedMessagesBehindAFailingOneAreNoLag() {
        shard.define(group(true, 0));
        shard.publish(10, "room");
        TestWorker worker = shard.worker(100);
        worker.reject(worker.take());
        shard.delete("room", 3, 8);
        assertEquals(4, shard.status().lagMessages());
        shard.failOver();
        assertEquals(4, shard.status().lagMessages());
    }
}

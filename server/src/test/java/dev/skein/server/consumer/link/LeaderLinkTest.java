package dev.skein.server.consumer.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.NodeId;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.node.v1.AttachWorker;
import dev.skein.proto.node.v1.ExpiredLeases;
import dev.skein.proto.node.v1.GrantedLease;
import dev.skein.proto.node.v1.GrantedLeases;
import dev.skein.proto.node.v1.LeaseAckResult;
import dev.skein.proto.node.v1.WorkerCommands;
import dev.skein.proto.node.v1.WorkerEvent;
import dev.skein.proto.node.v1.WorkerEvents;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.WorkerListener;
import dev.skein.server.loopback.ManualLoop;
import dev.skein.server.peer.locate.RoundTrips;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaderLinkTest {
    private final ManualLoop loop = new ManualLoop();
    private final List<String> told = new ArrayList<>();
    private final RoundTrips roundTrips = new RoundTrips();
    private final LeaderLink link =
            new LeaderLink(new NodeId("leader"), events -> new Leader(), loop, loop, roundTrips);
    private int unansweredPings;

    @BeforeEach
    void attachTwoWorkers() {
        link.attach(AttachWorker.getDefaultInstance(), new Listener("first"));
        link.attach(AttachWorker.getDefaultInstance(), new Listener("second"));
        loop.run();
    }

    @Test
    void aSilentLinkLastsForSeveralRoundTripsOfASlowNetwork() {
        roundTrips.measured(new NodeId("leader"), TimeUnit.SECONDS.toNanos(2));
        loop.advance(8_000);
        assertFalse(link.isClosed());

        loop.advance(3_000);
        assertTrue(link.isClosed());
    }

    @Test
    void leasesPassAtOnceWhileHeartbeatsAreAnswered() {
        for (int i = 1; i <= 30; i++) {
            loop.advance(100);
            receive(1, leased());
            assertEquals(i, told.size());
            answerPings();
        }
    }

    @Test
    void leasesThatEndedWhileThisNodeWasPausedNeverReachTheWorker() {
        loop.pause(2_000);

        assertOnlyTheValidLeaseArrives();
    }

    @Test
    void leasesThatEndedWhileTheLeaderStalledNeverReachTheWorker() {
        loop.advance(1_400);
        answerPings();

        assertOnlyTheValidLeaseArrives();
    }

    @Test
    void anExpiryOvertakesTheLeaseThatWaits() {
        loop.pause(2_000);
        receive(1, leased());
        receive(
                1,
                WorkerEvent.newBuilder().setExpired(ExpiredLeases.newBuilder().addLeases(1)));

        answerPings();

        assertEquals(List.of("first expired", "first leased"), told);
    }

    private void assertOnlyTheValidLeaseArrives() {
        WorkerEvent.Builder acknowledged =
                WorkerEvent.newBuilder().setAcknowledged(LeaseAckResult.getDefaultInstance());
        receive(1, leased());
        receive(2, leased());
        receive(1, acknowledged);
        receive(2, acknowledged);
        receive(1, WorkerEvent.newBuilder().setEnded(Error.getDefaultInstance()));
        assertEquals(List.of("first acknowledged", "first ended"), told);

        told.clear();
        answerPings();
        assertEquals(List.of("second leased", "second acknowledged"), told);
    }

    private static WorkerEvent.Builder leased() {
        return WorkerEvent.newBuilder()
                .setLeased(GrantedLeases.newBuilder()
                        .addLeases(GrantedLease.newBuilder().setId(1)));
    }

    private void receive(long attachment, WorkerEvent.Builder event) {
        link.onNext(WorkerEvents.newBuilder()
                .addEvents(event.setAttachment(attachment))
                .build());
        loop.run();
    }

    private void answerPings() {
        for (; unansweredPings > 0; unansweredPings--) {
            link.onNext(WorkerEvents.getDefaultInstance());
        }
        loop.run();
    }

    private final class Leader implements StreamObserver<WorkerCommands> {
        @Override
        public void onNext(WorkerCommands frame) {
            unansweredPings += frame.getCommandsCount() == 0 ? 1 : 0;
        }

        @Override
        public void onError(Throwable failure) {
            told.add("cancelled");
        }

        @Override
        public void onCompleted() {
            told.add("completed");
        }
    }

    private final class Listener implements WorkerListener {
        private final String name;

        Listener(String name) {
            this.name = name;
        }

        @Override
        public void leased(List<Lease> leases) {
            told.add(name + " leased");
        }

        @Override
        public void acknowledged(AckResult result) {
            told.add(name + " acknowledged");
        }

        @Override
        public void expired(List<Long> leases) {
            told.add(name + " expired");
        }

        @Override
        public void ended(Optional<Error> error) {
            told.add(name + " ended");
        }
    }
}

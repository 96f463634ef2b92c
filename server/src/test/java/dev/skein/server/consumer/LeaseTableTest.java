package dev.skein.server.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.Rejection;
import dev.skein.proto.client.v1.Settle;
import dev.skein.replication.consumer.Ack;
import dev.skein.replication.consumer.AckResult;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import dev.skein.wire.Errors;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeaseTableTest {
    private static final AckResult CONFIRMED = new AckResult(List.of(), List.of());

    private final List<String> events = new ArrayList<>();
    private final LeaseTable table = new LeaseTable(
            settled -> events.add("settled"
                    + settled.getFailuresList().stream()
                            .map(failure -> Errors.shortName(failure.getError().getReason()) + failure.getIdsList())
                            .toList()),
            revoked -> events.add("revoked" + revoked.getIdsList()));
    private final LeaseTable.Attachment a = new LeaseTable.Attachment(new RecordingLeader("a", events));
    private final LeaseTable.Attachment b = new LeaseTable.Attachment(new RecordingLeader("b", events));

    /** Both leaders use the lease id 7. Deliveries 1 to 4 are from a, and 5 and 6 from b. */
    @BeforeEach
    void lease() {
        assertEquals(1, table.add(a, List.of(lease(10, 11, 13, 14))));
        assertEquals(5, table.add(b, List.of(lease(1, 2))));
    }

    @Test
    void aSettleIsAnsweredOnlyWhenEveryLeaderHasConfirmed() {
        table.settle(acknowledge(1, 2, 3, 5).build());
        table.acknowledged(b, CONFIRMED);
        expect("a ack 7:13", "b ack 7:1");

        table.acknowledged(a, CONFIRMED);
        expect("settled[]");
        assertEquals(List.of(2, 0, 0), List.of(table.held(), table.unanswered(), table.unansweredIds()));
    }

    @Test
    void aFencedAcknowledgementFailsOnlyItsOwnIdsAndRevokesTheRest() {
        table.settle(acknowledge(1, 2, 5).build());
        table.acknowledged(a, new AckResult(List.of(), List.of(new Ack(7, 11))));
        table.acknowledged(b, CONFIRMED);

        expect("a ack 7:11", "b ack 7:1", "revoked[3, 4]", "settled[LEASE_EXPIRED[1, 2]]");
        assertEquals(1, table.held());
    }

    @Test
    void aLostLeaderMakesTheOutcomeUnknownAndNotFailed() {
        table.settle(acknowledge(1).build());
        table.ended(a);
        table.settle(acknowledge(2).build());

        expect("a ack 7:10", "revoked[2, 3, 4]", "settled[OUTCOME_UNKNOWN[1]]", "settled[LEASE_EXPIRED[2]]");
    }

    @Test
    void aRejectionVoidsTheLaterMessagesOfItsLease() {
        table.settle(acknowledge(1)
                .addReject(Rejection.newBuilder().setId(2).setDelayMs(0))
                .build());
        table.settle(acknowledge(3).build());

        expect("a ack 7:10", "a reject 7 after 0", "revoked[3, 4]", "settled[LEASE_EXPIRED[3]]");
        assertEquals(2, table.held());
    }

    @Test
    void aRejectionWaitsForTheEarlierMessagesSoThatTheRightOneIsCharged() {
        table.settle(
                Settle.newBuilder().addReject(Rejection.newBuilder().setId(3)).build());
        expect("revoked[4]", "settled[]");

        table.settle(acknowledge(2).build());
        expect("a ack 7:11", "a reject 7 after -1");
    }

    @Test
    void releasingPrefetchedMessagesKeepsTheOneThatIsBeingHandled() {
        table.settle(Settle.newBuilder()
                .addAllRelease(List.of(2L, 3L, 4L))
                .addExtend(1)
                .build());
        expect("a extend 7", "revoked[3, 4]", "settled[]");

        table.settle(acknowledge(1).build());
        expect("a ack 7:10", "a release 7");
        assertEquals(2, table.held());
    }

    @Test
    void idsThatWereNeverDeliveredOrHaveExpiredReachNoLeader() {
        table.expired(b, List.of(7L, 8L));
        table.settle(
                acknowledge(0, -1, 5, 7).addExtend(6).addRelease(Long.MAX_VALUE).build());

        expect("revoked[5, 6]", "settled[LEASE_EXPIRED[0, -1, 5, 7, " + Long.MAX_VALUE + ", 6]]");
    }

    private void expect(String... expected) {
        assertEquals(List.of(expected), events);
        events.clear();
    }

    private static Settle.Builder acknowledge(long... ids) {
        return Settle.newBuilder().addAllAcknowledge(LongStream.of(ids).boxed().toList());
    }

    private static Lease lease(long... serials) {
        List<LeasedMessage> messages = LongStream.of(serials)
                .mapToObj(serial -> new LeasedMessage(serial, 0, ByteString.EMPTY))
                .toList();
        return new Lease(7, "chat:room", 1, 1, messages, Optional.empty(), 0, false);
    }
}

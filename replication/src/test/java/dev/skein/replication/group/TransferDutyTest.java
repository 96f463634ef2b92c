package dev.skein.replication.group;

import static dev.skein.replication.group.TransferDuty.SETTLE_MILLIS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.skein.core.NodeId;
import dev.skein.core.ShardId;
import dev.skein.core.testing.VirtualTime;
import dev.skein.proto.replication.v1.ShardPolicy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransferDutyTest {

    private static final long TICK_MILLIS = 200;
    private static final ShardDirective STAY = directive(Optional.empty(), false);
    private static final ShardDirective PREFERRED = directive(Optional.of(new NodeId("us-a")), false);
    private static final ShardDirective URGENT = directive(Optional.of(new NodeId("us-a")), true);

    private final VirtualTime time = new VirtualTime();
    private final TransferPace pace = new TransferPace(time.nanoTime());
    private final TransferDuty duty = new TransferDuty(new ShardId("default", 0), time, pace);
    private final Log log = new Log();

    @BeforeEach
    void leadForAMinute() {
        assertEquals(0, attempts(STAY, 60_000));
    }

    @Test
    void aStableShardMovesToThePreferredLeaderAtOnce() {
        assertEquals(1, attempts(PREFERRED, TICK_MILLIS));
    }

    @Test
    void aPreferenceWaitsAfterAnElection() {
        log.term++;

        assertEquals(0, attempts(PREFERRED, SETTLE_MILLIS));
        assertEquals(1, attempts(PREFERRED, TICK_MILLIS));
    }

    @Test
    void aPreferenceWaitsDuringAndAfterAMembershipChange() {
        log.changing = true;
        assertEquals(0, attempts(PREFERRED, 2 * SETTLE_MILLIS));

        log.changing = false;
        assertEquals(0, attempts(PREFERRED, SETTLE_MILLIS));
        assertEquals(1, attempts(PREFERRED, TICK_MILLIS));
    }

    @Test
    void aNodeGivesAwayOneShardInATickUnlessItIsUrgent() {
        TransferDuty other = new TransferDuty(new ShardId("default", 1), time, pace);
        Log otherLog = new Log();
        other.tick(otherLog, STAY, 1);
        attempts(STAY, SETTLE_MILLIS);

        assertEquals(1, attempts(PREFERRED, TICK_MILLIS));
        other.tick(otherLog, PREFERRED, 1);
        assertEquals(0, otherLog.attempts);

        other.tick(otherLog, URGENT, 1);
        assertEquals(1, otherLog.attempts);
    }

    @Test
    void aSlowNodeGivesAwayAllItsShardsAtOnce() {
        pace.began(time.nanoTime());
        pace.hurry(true);

        duty.tick(log, PREFERRED, log.term);

        assertEquals(1, log.attempts);
    }

    @Test
    void anUrgentTransferDoesNotWait() {
        log.term++;
        log.changing = true;

        assertEquals(1, attempts(URGENT, TICK_MILLIS));
    }

    @Test
    void aTargetThatDoesNotTakeOverIsAskedLessOften() {
        assertEquals(3, attempts(URGENT, 10_000));
        assertEquals(1, attempts(URGENT, 10_000));
    }

    private int attempts(ShardDirective directive, long millis) {
        log.attempts = 0;
        for (long passed = 0; passed < millis; passed += TICK_MILLIS) {
            time.afterMillis(TICK_MILLIS, () -> duty.tick(log, directive, log.term));
            time.step(Long.MAX_VALUE);
        }
        return log.attempts;
    }

    private static ShardDirective directive(Optional<NodeId> leader, boolean urgent) {
        return new ShardDirective(ShardPolicy.getDefaultInstance(), List.of(), List.of(), leader, urgent);
    }

    private static final class Log extends ProposalLog {
        long term = 1;
        boolean changing;
        int attempts;

        @Override
        public Optional<Settled> settled() {
            return changing ? Optional.empty() : Optional.of(new Settled(List.of("us-a:1", "eu-a:1"), term, 1));
        }

        @Override
        public CompletableFuture<Void> transferLeadership(NodeId to) {
            attempts++;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void propose(ByteBuffer entry, long expectedTerm, Proposal proposal) {
            throw new AssertionError();
        }
    }
}

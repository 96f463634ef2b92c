package dev.skein.server.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.replication.consumer.Lease;
import dev.skein.replication.consumer.LeasedMessage;
import dev.skein.server.consumer.LeaseTransit.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaseTransitTest {
    private static final int LARGE = 100_000;

    private final List<String> events = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private final Source<String> a = new Source<>("a", new RecordingLeader("a", events), 0);
    private final Source<String> b = new Source<>("b", new RecordingLeader("b", events), 0);
    private LeaseTransit<String> transit = new LeaseTransit<>(true, 0);

    @Test
    void aLargeMessageOfAnotherShardWaitsForTheConfirmation() {
        transit.add(a, List.of(lease(1, LARGE)));
        transit.add(b, List.of(lease(1, LARGE)));

        assertEquals(List.of("a1"), send());
        assertEquals(List.of("a arrived 0 limit 16384", "b arrived 0 limit 16384"), events);
        events.clear();

        assertTrue(transit.confirm(1, 0));
        assertFalse(transit.confirm(1, 0));
        assertEquals(List.of("a arrived 1 limit 175000"), events);
        assertEquals(List.of("a1", "b1"), send());
    }

    @Test
    void droppedLeasesFreeTheLeadersWindowWithoutAConfirmation() {
        transit.add(a, List.of(lease(1, 1_000), lease(2, 1_000)));
        events.clear();

        assertEquals(2, transit.dropAll(a).size());

        assertEquals(List.of(), send());
        assertFalse(transit.hasUnconfirmed());
        assertEquals(List.of("a arrived 2 limit 18384"), events);
    }

    @Test
    void aLeaseThatWasWithdrawnBeforeItCameIsNotSent() {
        transit.add(a, List.of(lease(1, 100)));
        assertEquals(List.of(lease(1, 100)), transit.withdraw(a, Set.of(1L, 3L, 4L)));

        assertEquals(List.of(lease(3, 100)), transit.add(a, List.of(lease(2, 100), lease(3, 100))));
        assertEquals(List.of(lease(4, 100)), transit.add(a, List.of(lease(4, 100), lease(5, 100))));

        assertEquals(List.of("a2", "a5"), send());
    }

    @Test
    void anIdleLeadersWindowShrinksToTheMinimum() {
        transit.add(a, List.of(lease(1, LARGE)));
        send();
        transit.confirm(1, 0);
        events.clear();

        a.decay(TimeUnit.SECONDS.toNanos(20));
        a.decay(TimeUnit.SECONDS.toNanos(22));

        assertEquals(List.of("a arrived 1 limit 116384"), events);
    }

    @Test
    void anEndedAttachmentsLeasesAreNeitherSentNorReported() {
        transit.add(a, List.of(lease(1, LARGE)));
        transit.add(a, List.of(lease(2, LARGE)));
        transit.add(b, List.of(lease(1, LARGE)));
        send();
        events.clear();

        transit.ended(a);
        transit.confirm(1, 0);

        assertEquals(List.of("a1", "b1"), send());
        assertEquals(List.of(), events);
    }

    @Test
    void withoutConfirmationsALeaseHasArrivedOnceItIsSent() {
        transit = new LeaseTransit<>(false, 0);
        transit.add(a, List.of(lease(1, LARGE)));
        transit.add(b, List.of(lease(1, LARGE)));
        events.clear();

        assertEquals(List.of("a1", "b1"), send());
        assertEquals(List.of("a arrived 1 limit 175000", "b arrived 1 limit 175000"), events);
    }

    /** Sends what the window allows. Returns all leases so far, each of which is one delivery. */
    private List<String> send() {
        boolean more = true;
        while (more) {
            more = transit.sendNext(
                    (from, leases) -> {
                        leases.forEach(lease -> sent.add(from + lease.id()));
                        return sent.size();
                    },
                    0);
        }
        return sent;
    }

    private static Lease lease(long id, int bytes) {
        LeasedMessage message = new LeasedMessage(id, 0, ByteString.copyFrom(new byte[bytes]));
        return new Lease(id, "chat:room", 1, 1, List.of(message), Optional.empty(), 0, false);
    }
}

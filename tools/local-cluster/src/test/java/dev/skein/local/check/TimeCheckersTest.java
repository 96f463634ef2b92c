package dev.skein.local.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.local.history.Client;
import dev.skein.local.history.History;
import dev.skein.local.history.Mark;
import dev.skein.local.history.Sighting;
import dev.skein.local.history.Source;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every message is sent at second 100 and acknowledged at second 101. */
class TimeCheckersTest {

    private static final long SECOND = 1_000_000_000L;

    private final History history = new History();
    private final int client = history.addClient(new Client("expiring", "us"));
    private final int channel = history.channel("default:room");
    private final int replica = history.addSource(new Source(Source.Kind.REPLICA, "us-a"));
    private final int subscriber = history.addSource(new Source(Source.Kind.SUBSCRIBER, "eu"));

    @Test
    void timesBetweenSendAndAcknowledgementPass() {
        storedAt(100);
        storedAt(101);

        assertTrue(verdict(new MessageTimes(List.of())).isKept());
    }

    @Test
    void aTimeBeforeTheSendOrAfterTheAcknowledgementIsReported() {
        storedAt(49);
        storedAt(102);

        assertEquals(
                List.of(
                        "default:room@1 is stamped 51000 ms before it was sent (expected: at most 250)",
                        "default:room@2 is stamped 1000 ms after it was acknowledged (expected: at most 250)"),
                verdict(new MessageTimes(List.of())).examples());
    }

    @Test
    void onlyAClockFaultAtThatTimeExcusesAWrongTimeOrAnEarlyExpiry() {
        history.timeToLive(storedAt(49), 25_000);
        expired(1, 1, 101);

        assertEquals(0, verdict(new MessageTimes(clockFault(90, 100))).violations());
        assertEquals(0, verdict(new ExpiresOnTime(clockFault(90, 100))).violations());
        assertEquals(1, verdict(new MessageTimes(clockFault(90, 99))).violations());
        assertEquals(1, verdict(new ExpiresOnTime(clockFault(102, 110))).violations());
    }

    @Test
    void expiryAfterTheTimeToLivePassesAndCompletesASubscription() {
        history.cover(subscriber, channel);
        history.timeToLive(storedAt(100), 25_000);
        expired(1, 1, 125);

        assertTrue(verdict(new ExpiresOnTime(List.of())).isKept());
        assertTrue(verdict(new SubscriberComplete()).isKept());
    }

    @Test
    void anEarlyExpiryIsReportedEvenIfTheMessagesOwnTimeExplainsIt() {
        history.timeToLive(storedAt(49), 25_000);
        expired(1, 1, 101);

        assertEquals(1, verdict(new ExpiresOnTime(List.of())).violations());
    }

    @Test
    void anExpiredGapOverAMessageWithoutTimeToLiveOrPastTheEndIsReported() {
        history.timeToLive(storedAt(100), 1_000);
        storedAt(100);
        expired(1, Long.MAX_VALUE, 200);

        assertEquals(2, verdict(new ExpiresOnTime(List.of())).violations());
    }

    @Test
    void aReplicaMayLackOnlyThoseMessagesThatHadExpiredWhenItWasRead() {
        history.cover(replica, channel);
        history.timeToLive(acknowledged(), 1_000);
        history.timeToLive(acknowledged(), 25_000);
        acknowledged();
        int kept = acknowledged();
        history.sighted(new Sighting(replica, channel, 1, kept + 1, -1, kept, 0, 0, 110 * SECOND));
        expired(1, 1, 105);

        assertEquals(2, verdict(new AckedNotLost()).violations());
        assertTrue(verdict(new Gapless()).examples().get(0).contains("lacks default:room@2"));
        assertTrue(verdict(new ExpiresOnTime(List.of())).isKept());
    }

    private int acknowledged() {
        int id = history.invoked(client, channel, 100 * SECOND);
        history.payload(id, id);
        history.acknowledged(id, 1, id + 1, false, 101 * SECOND);
        return id;
    }

    private int storedAt(long second) {
        int id = acknowledged();
        history.sighted(new Sighting(replica, channel, 1, id + 1, -1, id, 0, history.wallMillis(second * SECOND), 0));
        return id;
    }

    private void expired(long first, long last, long second) {
        history.marked(new Mark(Mark.Kind.EXPIRED, subscriber, channel, first, last, second * SECOND));
    }

    private static List<Trouble> clockFault(long fromSecond, long untilSecond) {
        return List.of(new Trouble("clock-jump", fromSecond * SECOND, untilSecond * SECOND, true));
    }

    private Verdict verdict(Checker checker) {
        return checker.check(Ledger.of(history));
    }
}

package dev.skein.replication.group;

import static dev.skein.core.FeatureLevel.INITIAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.core.Limits;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PresenceChange;
import dev.skein.proto.replication.v1.PresenceEnter;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.nodelog.IndexRange;
import dev.skein.replication.shard.removal.ErasureBatch;
import dev.skein.replication.store.InMemoryShardStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A shard lives for a year. Producers, message ids, channels and members come and go, traffic pauses for days, and
 * leaders restart. Every table stays within the bound that follows from the policy and the arrival rates.
 */
final class SimulatedYearTest {

    private static final long SEED = 34;
    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final int DAYS = 365;
    private static final int UPGRADE_DAY = 3;
    private static final int AGE_DAYS = 2;
    private static final int IDLE_DAYS = 4;
    private static final int PRODUCER_DAYS = (int) (Limits.PRODUCER_IDLE_MS_MAX / DAY);

    // A day has so many bursts. Each brings a new producer, a new channel and a new holder of members.
    private static final int BURSTS = 4;
    private static final int PUBLISHES = 20;
    private static final int MEMBERS = 5;

    /** Rows at the end of a burst, by the table's first key byte. */
    private static final Map<Character, Integer> BOUNDS = Map.ofEntries(
            Map.entry('M', 1),
            Map.entry('H', (IDLE_DAYS + 1) * BURSTS + 1),
            Map.entry('E', (AGE_DAYS * BURSTS + 1) * PUBLISHES),
            Map.entry('P', PRODUCER_DAYS * BURSTS + 2),
            Map.entry('Q', PRODUCER_DAYS * BURSTS + 2),
            Map.entry('S', PRODUCER_DAYS * BURSTS + 2),
            Map.entry('x', PUBLISHES + 1),
            Map.entry('s', 8),
            Map.entry('d', 1),
            Map.entry('L', 1),
            Map.entry('N', MEMBERS),
            Map.entry('O', MEMBERS),
            Map.entry('C', MEMBERS),
            Map.entry('U', MEMBERS));

    private final Random random = new Random(SEED);
    private final LedShard shard = new LedShard(new InMemoryShardStore());
    private final Map<String, Long> lastSerials = new HashMap<>();
    private final Map<Character, Integer> peaks = new TreeMap<>();
    private Sender resident = new Sender();
    private int bursts;

    @AfterEach
    void close() {
        shard.close();
    }

    @Test
    void everyTableStaysBounded() {
        Retention.Builder retention =
                Retention.newBuilder().setAgeMs(AGE_DAYS * DAY).setMessagesPerChannel(40);
        shard.policy(INITIAL, retention);
        for (int day = 0; day < DAYS; day++) {
            if (day == UPGRADE_DAY) {
                shard.policy(FeatureLevel.SERVED, retention.setForgetChannelsAfterMs(IDLE_DAYS * DAY));
            }
            if (day >= DAYS / 2 && shard.machine.featureLevel() < FeatureLevel.SUPPORTED) {
                shard.policy(FeatureLevel.SUPPORTED, retention);
            }
            if (day > UPGRADE_DAY && random.nextInt(40) == 0) {
                day += quietSpell();
            }
            for (int i = 0; i < BURSTS; i++) {
                burst();
                if (day > UPGRADE_DAY + PRODUCER_DAYS) {
                    assertBounded(day);
                }
                pass(DAY / BURSTS);
            }
        }
        assertEquals(BOUNDS.keySet(), peaks.keySet(), "every table was used");

        quietSpell(PRODUCER_DAYS + 1);
        assertEquals(Map.of('M', 1, 'd', 1, 's', 1, 'x', 1), shard.rows());
        long index = shard.machine.appliedIndex();
        quietSpell(30);
        assertEquals(index, shard.machine.appliedIndex(), "an empty shard proposes nothing");
    }

    /** Finishes the erasure queue as a node would. There is no log to overwrite here. */
    private void erase() {
        for (boolean more = true; more; ) {
            try (ErasureBatch batch = shard.machine
                    .erasure()
                    .next(new IndexRange(1, shard.machine.appliedIndex()), shard.time.wallMillis(), 1_024, true)) {
                more = !batch.isEmpty();
                batch.done();
            }
        }
    }

    private void assertBounded(int day) {
        erase();
        shard.rows().forEach((table, rows) -> {
            peaks.merge(table, rows, Math::max);
            int bound = BOUNDS.getOrDefault(table, 0);
            assertTrue(rows <= bound, () -> "day " + day + ", table " + table + ": " + rows + " rows, bound " + bound);
        });
    }

    private int quietSpell() {
        return quietSpell(1 + random.nextInt(10));
    }

    private int quietSpell(int days) {
        for (int day = 0; day < days; day++) {
            pass(DAY);
        }
        resident = new Sender();
        return days;
    }

    /** The leader ticks only in the last seconds, so it has to catch up. */
    private void pass(long millis) {
        shard.skip(millis - 6_000);
        if (random.nextInt(20) == 0) {
            shard.restart();
        }
        shard.run(6_000);
    }

    private void burst() {
        Sender visitor = new Sender();
        String own = "default:c" + ++bursts;
        // Now and then a channel comes back that was probably forgotten.
        String visited = bursts % 10 == 0 ? "default:c" + (1 + random.nextInt(bursts)) : own;
        for (int i = 0; i < PUBLISHES; i++) {
            (random.nextBoolean() ? visitor : resident).publish(random.nextBoolean() ? visited : "default:lobby");
        }
        PresenceChange.Builder change =
                PresenceChange.newBuilder().setHolder(randomId()).setSequence(1).setBegins(true);
        for (int i = 0; i < MEMBERS; i++) {
            change.addEnters(PresenceEnter.newBuilder()
                    .setChannel(own)
                    .setClient("client" + random.nextLong())
                    .setUser("user" + random.nextInt(1_000)));
        }
        shard.change(change.build());
    }

    private ByteString randomId() {
        byte[] id = new byte[16];
        random.nextBytes(id);
        return ByteString.copyFrom(id);
    }

    /** A producer that confirms what was answered, and sometimes retries. */
    private final class Sender {

        private final ByteString id = randomId();
        private long sequence;

        void publish(String channel) {
            MessageBody body = MessageBody.newBuilder()
                    .setMessageId("id" + random.nextLong())
                    .build();
            PublishSection.Builder section = PublishSection.newBuilder()
                    .setProducer(id)
                    .setConfirmedSequence(sequence)
                    .setFirstSequence(++sequence)
                    .addChannels(SectionChannel.newBuilder().setChannel(channel).addMessages(body.toByteString()));
            long serial = serialOf(shard.publish(section));
            assertTrue(serial > lastSerials.getOrDefault(channel, 0L), () -> channel + " reuses serial " + serial);
            lastSerials.put(channel, serial);
            if (random.nextInt(10) == 0) {
                assertEquals(serial, serialOf(shard.publish(section)), "a retry finds the original");
            }
        }

        private long serialOf(PublishOutcome outcome) {
            return assertInstanceOf(PublishOutcome.Accepted.class, outcome)
                    .receipts()
                    .get(0)
                    .getSerial();
        }
    }
}

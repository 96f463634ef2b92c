package dev.skein.replication.shard.consumer;

import static dev.skein.replication.shard.TestShard.ROOM;
import static dev.skein.replication.shard.consumer.ConsumingShard.APPLIED;
import static dev.skein.replication.shard.consumer.ConsumingShard.floor;
import static dev.skein.replication.shard.consumer.ConsumingShard.row;
import static dev.skein.replication.shard.consumer.ConsumingShard.storedRows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.proto.replication.v1.ConsumerAdvance;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Channels and groups come and go for a year. The tables hold only what is open at the moment. */
final class ConsumerYearTest {

    private static final long DAY = Duration.ofDays(1).toMillis();
    private static final int CHANNELS_PER_DAY = 10;

    private final ConsumingShard it = new ConsumingShard();

    @Test
    void theTablesOfConsumerGroupsStayBounded() {
        long definitions = 1;
        it.start("steady", definitions);
        for (int day = 0; day < 365; day++) {
            String visitor = "visitor" + day;
            it.start(visitor, ++definitions);
            consumeAllButOneChannel(day);
            it.trimBefore(it.shard.now + DAY);

            assertEquals(1, it.header("steady").getLostChannels());
            assertEquals(CHANNELS_PER_DAY, it.header(visitor).getLostChannels());
            int rows = storedRows(it.shard.store).size();
            assertTrue(rows <= 3 + 2 + CHANNELS_PER_DAY, "day " + day + ": " + rows + " rows");

            ConsumerAdvance.Builder settle = it.next("steady")
                    .addRemoves(channel(day, 0))
                    .addAllReported(it.reader().losses("steady", 10));
            assertEquals(APPLIED, it.advance("steady", settle));
            assertEquals(APPLIED, it.drop(visitor, ++definitions));
            assertEquals(2, storedRows(it.shard.store).size(), "one header, and the version of the definitions");
        }
    }

    private void consumeAllButOneChannel(int day) {
        ConsumerAdvance.Builder ahead = it.next("steady");
        for (int i = 0; i < CHANNELS_PER_DAY; i++) {
            it.publish(channel(day, i), "text");
            ahead.addPuts(row(channel(day, i), i == 0 ? 0 : 1));
        }
        assertEquals(APPLIED, it.advance("steady", ahead));
        ConsumerAdvance.Builder passed =
                it.next("steady").setFloor(floor(it.shard.machine.applied().shardSerial()));
        for (int i = 1; i < CHANNELS_PER_DAY; i++) {
            passed.addRemoves(channel(day, i));
        }
        assertEquals(APPLIED, it.advance("steady", passed));
    }

    private static String channel(int day, int number) {
        return ROOM + "." + day + "." + number;
    }
}

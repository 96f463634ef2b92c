package dev.skein.replication.shard;

import static dev.skein.replication.shard.TestShard.ROOM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.core.ChannelPattern;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.replication.ScanEvent;
import dev.skein.replication.ShardScanner;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A latest-per-key channel whose first value stays while another key changes. */
class HolesTest {

    private final DeletingShard docs = new DeletingShard(1);
    private final TestShard shard = docs.shard;

    @BeforeEach
    void edit() {
        put("title", "title");
        for (int i = 1; i <= 600; i++) {
            put(i == 300 ? "author" : "cursor", "edit " + i);
        }
    }

    @Test
    void theIndexHoldsOnlyTheLiveValues() {
        shard.restart();

        assertEquals(List.of("title", "edit 300", "edit 600"), docs.texts());
        assertEquals(List.of("edit 600", "edit 300", "title"), TestShard.texts(shard.backward(ROOM, 0, 10)));
        assertEquals(3, rows(Keys.ENTRIES));
        assertEquals(2, rows(Keys.HOLES));
        assertTrue(rows(Keys.SEGMENTS) < 20, () -> rows(Keys.SEGMENTS) + " blocks");
    }

    @Test
    void deletingTheValueBetweenTwoHolesJoinsThem() {
        docs.remove(DeletingShard.range(301, 301));

        assertEquals(List.of("title", "edit 600"), docs.texts());
        assertEquals(1, rows(Keys.HOLES));
        assertEquals(2, rows(Keys.ENTRIES));
    }

    @Test
    void expiryPassesHoles() {
        shard.apply(TestShard.expiry(shard.machine, shard.now));

        assertEquals(List.of("edit 600"), docs.texts());
        assertEquals(0, rows(Keys.HOLES));
    }

    @Test
    void aPatternReaderLearnsOfEveryMessageInAHole() {
        ShardScanner scanner = shard.machine.scanner();
        long reported =
                scanner.scan(ChannelPattern.parse("default:*"), scanner.seek(0), 1_000, 1 << 20).events().stream()
                        .mapToLong(event -> event instanceof ScanEvent.Trimmed trimmed ? trimmed.messages() : 1)
                        .sum();

        assertEquals(601, reported);
    }

    private void put(String key, String text) {
        shard.now += 1_000;
        shard.publish(PublishSection.newBuilder()
                .addChannels(SectionChannel.newBuilder().setChannel(ROOM).addMessages(DeletingShard.keyed(key, text))));
    }

    private int rows(byte table) {
        try (Cursor rows = shard.store.ascending(Keys.start(table), Keys.end(table))) {
            int count = 0;
            while (rows.next()) {
                count++;
            }
            return count;
        }
    }
}

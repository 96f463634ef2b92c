package dev.skein.replication.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.replication.v1.ImportBatch;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.replication.store.InMemoryShardStore;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoredExpiryTest {

    private static final long HOUR = 3_600_000;

    @Test
    void eachRestoredMessageExpiresAtItsOwnTime() {
        try (LedShard shard = new LedShard(new InMemoryShardStore())) {
            shard.skip(10 * HOUR);
            long now = shard.time.wallMillis();
            shard.policy(Retention.newBuilder().setAgeMs(3 * HOUR));
            shard.restore(ImportBatch.newBuilder()
                    .setThrough(1)
                    .addRuns(run("default:a", 1, now - 2 * HOUR))
                    .addRuns(run("default:a", 2, now)));
            shard.restore(ImportBatch.newBuilder().setAfter(1).setThrough(2).addRuns(run("default:b", 1, now - HOUR)));

            for (List<Long> expected : List.of(List.of(1L, 1L), List.of(2L, 1L), List.of(2L, 2L), List.of(3L, 2L))) {
                shard.run(6_000);
                assertEquals(
                        expected,
                        Stream.of("default:a", "default:b")
                                .map(channel -> shard.machine.extent(channel).firstSerial())
                                .toList());
                shard.skip(HOUR);
            }
        }
    }

    private static MessageRun.Builder run(String channel, long serial, long timeMillis) {
        return MessageRun.newBuilder()
                .setChannel(channel)
                .setFirstSerial(serial)
                .setTimeMs(timeMillis)
                .addBodies(ByteString.EMPTY);
    }
}

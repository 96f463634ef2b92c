package dev.skein.replication.shard;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.shard.index.IndexLimits;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import dev.skein.replication.store.StoreChanges;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a message costs a replica's store. The counts are the same on every machine. A change that moves one by more
 * than a tenth must change its budget too, so that the cost is decided and not overlooked.
 */
class ApplyBudgetTest {

    private static final int MESSAGES = 33_000;
    private static final int CHANNELS = 1_000;
    private static final Set<String> READS = Set.of("get", "getCached", "ascending", "descending", "scan", "readHeads");

    private long reads;
    private long rows;
    private long bytes;

    @ParameterizedTest(name = "{0} per entry, ids: {1}, changes: {2}")
    @CsvSource({
        // Messages per entry, ids, changes; then reads, rows and bytes per message.

        "1, false, false, 0, 6.1, 335",
        "100, false, false, 0, 1.05, 83",
        "100, true, false, 0, 1.06, 117",
        "100, true, true, 1, 3.1, 525"
    })
    void aMessageStaysWithinItsBudget(
            int perEntry, boolean ids, boolean changes, double readBudget, double rowBudget, double byteBudget) {
        TestShard shard = TestShard.withPolicy(counting(new InMemoryShardStore()));
        shard.machine.indexer().configure(Runnable::run, IndexLimits.DEFAULT);
        shard.policy(policy -> policy.setChanges(changes));
        publish(shard, perEntry, ids, 0);
        reads = 0;
        rows = 0;
        bytes = 0;

        publish(shard, perEntry, ids, MESSAGES);

        assertAll(
                () -> assertEquals(readBudget, (double) reads / MESSAGES, 0.1, "store reads"),
                () -> assertEquals(rowBudget, (double) rows / MESSAGES, rowBudget / 10, "rows written"),
                () -> assertEquals(byteBudget, (double) bytes / MESSAGES, byteBudget / 10, "bytes written"));
    }

    private static void publish(TestShard shard, int perEntry, boolean ids, int first) {
        Random random = new Random(first);
        for (int number = first; number < first + MESSAGES; ) {
            PublishSection.Builder section = PublishSection.newBuilder()
                    .setProducer(TestShard.ALICE)
                    .setFirstSequence(number + 1L)
                    .setConfirmedSequence(number);
            int channel = random.nextInt(CHANNELS);
            for (int i = 0; i < perEntry; i++, number++) {
                MessageBody body = MessageBody.newBuilder()
                        .setPayload(ByteString.copyFrom(new byte[100]))
                        .setUser("user" + random.nextInt(100))
                        .setMessageId(ids ? "message-" + number : "")
                        .build();
                section.addChannelsBuilder()
                        .setChannel("default:room" + (channel + i) % CHANNELS)
                        .addMessages(body.toByteString());
            }
            assertEquals(perEntry, TestShard.serials(shard.publish(section)).size());
        }
    }

    private ShardStore counting(ShardStore store) {
        return Reflection.newProxy(ShardStore.class, (proxy, method, arguments) -> {
            if (READS.contains(method.getName())) {
                reads++;
            } else if (method.getName().equals("write")) {
                ((StoreChanges) arguments[0]).forEach((key, value) -> {
                    rows++;
                    bytes += key.length + (value == null ? 0 : value.length);
                });
            }
            return method.invoke(store, arguments);
        });
    }
}

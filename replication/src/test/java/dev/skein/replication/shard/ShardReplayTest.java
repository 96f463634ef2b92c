package dev.skein.replication.shard;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.hash.Hasher;
import com.google.common.hash.Hashing;
import dev.skein.proto.client.v1.HistoryGap;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.ShardReplica.TailListener;
import dev.skein.replication.TailBatch;
import dev.skein.replication.store.InMemoryShardStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/**
 * A replica replays its log after each start, and replicas of two releases apply the same log during an upgrade. So the
 * logs of released feature levels must yield for ever what release 2b80de5f yields.
 *
 * <p>The logs come from {@link RandomEntries}. This test computed the expected values on the classes of 2b80de5f, and
 * those of level 8 on 17151afb. Never update them.
 */
final class ShardReplayTest {
    private static final List<String> CHANNELS = List.of("default:c0", "default:c1", "default:c2", "default:dead");
    private static final int BATCH_ENTRIES = 3;

    private final TestShard shard = new TestShard(new InMemoryShardStore());
    private final Hasher outcomes = Hashing.sha256().newHasher();
    private final Hasher deliveries = Hashing.sha256().newHasher();
    private final Hasher rows = Hashing.sha256().newHasher();

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "replay/expected.csv", numLinesToSkip = 1)
    void aStoredLogYieldsWhatTheReleaseYields(
            String log, String digest, String ofOutcomes, String ofDeliveries, String ofRows) throws IOException {
        read(log);
        CHANNELS.forEach(this::follow);
        while (shard.machine.appliedIndex() < shard.log.lastKey()) {
            applyBatch();
            hashRows();
        }

        assertEquals(
                List.of(digest, ofOutcomes, ofDeliveries, ofRows),
                List.of(Long.toHexString(shard.machine.digest()), text(outcomes), text(deliveries), text(rows)));
    }

    private void read(String log) throws IOException {
        try (InputStream in = new GZIPInputStream(getClass().getResourceAsStream("replay/" + log + ".gz"))) {
            for (var entry = ShardEntry.parseDelimitedFrom(in);
                    entry != null;
                    entry = ShardEntry.parseDelimitedFrom(in)) {
                shard.log.put(shard.log.size() + 1L, entry.toByteString());
            }
        }
    }

    private void applyBatch() {
        long applied = shard.machine.appliedIndex();
        ApplyBatch batch = shard.machine.begin();
        shard.log.subMap(applied, false, applied + BATCH_ENTRIES, true).forEach((index, entry) -> {
            batch.apply(index, 1, entry).forEach(this::hash);
            batch.consumers()
                    .forEach(refusal ->
                            outcomes.putInt(refusal.map(Error::getReasonValue).orElse(0)));
            if (batch.command().orElse(null) instanceof CommandOutcome.Removed removed) {
                outcomes.putBytes(removed.result().toByteArray());
            }
        });
        batch.finish();
    }

    private void hash(PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Accepted accepted) {
            accepted.receipts().forEach(receipt -> outcomes.putBytes(receipt.toByteArray()));
        } else {
            outcomes.putInt(TestShard.refusal(outcome).getReasonValue());
        }
    }

    private void hashRows() {
        ComparableRows.replicated(shard.store).forEach(row -> rows.putString(row, UTF_8));
    }

    private void follow(String channel) {
        shard.machine.follow(channel, new TailListener() {
            @Override
            public void appended(TailBatch batch) {
                batch.messages()
                        .forEach(message -> deliveries.putString(channel, UTF_8).putLong(message.serial()));
            }

            @Override
            public void removed(HistoryGap gap) {
                deliveries.putString(channel, UTF_8).putBytes(gap.toByteArray());
            }

            @Override
            public void lost() {
                follow(channel);
            }
        });
    }

    private static String text(Hasher hasher) {
        return Long.toHexString(hasher.hash().asLong());
    }
}

package dev.skein.replication.shard.consumer;

import com.google.protobuf.ByteString;
import dev.skein.core.FeatureLevel;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.error.v1.Reason;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ConsumerDrop;
import dev.skein.proto.replication.v1.ConsumerFloor;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.ConsumerStart;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.StoreReader;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** A {@link TestShard} with the commands of consumer groups. */
final class ConsumingShard {

    /** The outcome of a command that was not refused. */
    static final Reason APPLIED = Reason.REASON_UNSPECIFIED;

    static final String PATTERN = "default:room*";

    final TestShard shard = new TestShard(new InMemoryShardStore());

    ConsumingShard() {
        this(FeatureLevel.SUPPORTED, Retention.newBuilder());
    }

    ConsumingShard(int level, Retention.Builder retention) {
        shard.policy(TestShard.POLICY.toBuilder()
                .setFeatureLevel(level)
                .setRetention(retention)
                .build());
    }

    static ChannelProgress.Builder row(String channel, long doneThrough) {
        return ChannelProgress.newBuilder().setChannel(channel).setDoneThrough(doneThrough);
    }

    static ConsumerFloor floor(long shardSerial) {
        return ConsumerFloor.newBuilder().setShardSerial(shardSerial).build();
    }

    /** The stored rows of all groups. */
    static Map<String, String> storedRows(StoreReader store) {
        Map<String, String> rows = new TreeMap<>();
        for (byte table : List.of(Keys.CONSUMERS, Keys.CONSUMER_CHANNELS, Keys.CONSUMER_LOSSES)) {
            try (Cursor cursor = store.ascending(Keys.start(table), Keys.end(table))) {
                while (cursor.next()) {
                    rows.put(
                            HexFormat.of().formatHex(cursor.key()),
                            HexFormat.of().formatHex(cursor.value()));
                }
            }
        }
        return rows;
    }

    /** Publishes one entry, a second after the last one, and returns its time. */
    long publish(String channel, String... texts) {
        shard.now += 1_000;
        shard.publish(TestShard.to(channel, texts));
        return shard.now;
    }

    /** Starts a group at the beginning, as a leader does whose last known change is that creation or reset. */
    Reason start(String group, long generation) {
        return command(ConsumerCommand.newBuilder()
                .setGroup(group)
                .setStart(ConsumerStart.newBuilder()
                        .setGeneration(generation)
                        .setDefinitionsVersion(generation)
                        .setPattern(PATTERN)));
    }

    Reason drop(String group, long definitionsVersion) {
        return command(ConsumerCommand.newBuilder()
                .setGroup(group)
                .setDrop(ConsumerDrop.newBuilder().setDefinitionsVersion(definitionsVersion)));
    }

    /** An advance that follows the group's present state. */
    ConsumerAdvance.Builder next(String group) {
        ConsumerProgress header = header(group);
        return ConsumerAdvance.newBuilder()
                .setGeneration(header.getGeneration())
                .setExpectedVersion(header.getVersion())
                .setVersion(header.getVersion() + 1);
    }

    Reason advance(String group, ConsumerAdvance.Builder advance) {
        return command(ConsumerCommand.newBuilder().setGroup(group).setAdvance(advance));
    }

    Reason command(ConsumerCommand.Builder command) {
        return apply(ShardEntry.newBuilder().addConsumers(command))
                .get(0)
                .map(Error::getReason)
                .orElse(APPLIED);
    }

    /** Retention by age removes all messages before a time. */
    void trimBefore(long millis) {
        shard.now = Math.max(shard.now, millis);
        apply(TestShard.expiry(shard.machine, millis));
    }

    List<Optional<Error>> apply(ShardEntry.Builder entry) {
        long index = shard.machine.appliedIndex() + 1;
        ByteString bytes = entry.setTimeMs(shard.now).build().toByteString();
        shard.log.put(index, bytes);
        ApplyBatch batch = shard.machine.begin();
        batch.apply(index, 1, bytes);
        batch.finish();
        return batch.consumers();
    }

    ConsumerReader reader() {
        return shard.machine.consumers();
    }

    ConsumerProgress header(String group) {
        return Objects.requireNonNull(reader().headers().get(group), group);
    }

    List<ChannelProgress> rows(String group) {
        return reader().load(group).orElseThrow().channels();
    }
}

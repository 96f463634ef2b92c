package dev.skein.replication.shard.consumer;

import static dev.skein.proto.error.v1.Reason.REASON_CONDITION_FAILED;
import static dev.skein.replication.shard.consumer.ConsumingShard.APPLIED;
import static dev.skein.replication.shard.consumer.ConsumingShard.storedRows;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import dev.skein.core.FeatureLevel;
import dev.skein.core.TimeSource;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.replication.v1.ChannelProgress;
import dev.skein.proto.replication.v1.ConsumerAdvance;
import dev.skein.proto.replication.v1.ConsumerBacklog;
import dev.skein.proto.replication.v1.ConsumerCommand;
import dev.skein.proto.replication.v1.ConsumerFloor;
import dev.skein.proto.replication.v1.ConsumerProgress;
import dev.skein.proto.replication.v1.ConsumerStart;
import dev.skein.proto.replication.v1.DoneSerials;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRetry;
import dev.skein.proto.replication.v1.PendingChannels;
import dev.skein.proto.replication.v1.Removal;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardSummary;
import dev.skein.replication.shard.ApplyBatch;
import dev.skein.replication.shard.ShardMachine;
import dev.skein.replication.shard.ShardMetrics;
import dev.skein.replication.shard.TestShard;
import dev.skein.replication.shard.consumer.ConsumerModel.Message;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotTask;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Seeded histories of publishes, deletions, retention and consumer commands. After each entry the shard agrees with
 * {@link ConsumerModel}. A second replica, with other batches, restarts and snapshots, stores the same bytes.
 */
final class ConsumerModelTest {

    private static final int STEPS = 200;
    private static final List<String> GROUPS = List.of("a", "ab", "b");
    private static final List<String> PATTERNS = List.of("default:*", "default:room*", "default:room");
    private static final List<String> CHANNELS =
            List.of("default:room", "default:room.1", "default:room.2", "default:other");

    @TempDir
    Path directory;

    private ConsumingShard it;
    private final Map<String, ConsumerModel> groups = new TreeMap<>();
    private final List<Message> readable = new ArrayList<>();
    private final Map<String, Long> lastSerials = new HashMap<>();

    /** The Raft index of each shard serial, from 1. */
    private final List<Long> indexes = new ArrayList<>();

    private final Random random = new Random();
    private long definitions;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theShardDoesWhatTheModelSays(long seed) throws IOException {
        random.setSeed(seed);
        it = new ConsumingShard(
                seed % 3 == 0 ? FeatureLevel.CONSUMER_GROUPS : FeatureLevel.SUPPORTED,
                Retention.newBuilder().setMessagesPerChannel(6));
        ShardStore store = new InMemoryShardStore();
        IndexFiles files = new IndexFiles(TestShard.ID, directory);
        ShardMachine other = machine(store, files);
        ShardMachine source = machine(new InMemoryShardStore(), files);
        for (int step = 1; step <= STEPS; step++) {
            step();
            noteTrimmed();
            check();
            if (step % 90 == 0) {
                assertTrue(other.loadSnapshot(snapshot(source)));
            } else if (step % 90 < 60 && random.nextInt(12) == 0) {
                other = random.nextBoolean() ? other : machine(store, files);
                catchUp(other);
            }
            if (other.appliedIndex() == it.shard.machine.appliedIndex()) {
                assertEquals(it.shard.machine.digest(), other.digest());
                assertEquals(it.reader().headers(), other.consumers().headers());
                assertEquals(storedRows(it.shard.store), storedRows(store));
            }
        }
    }

    private void step() {
        String name = pick(GROUPS);
        ConsumerModel group = groups.get(name);
        int choice = random.nextInt(100);
        if (choice < 45) {
            publish();
        } else if (choice < 50) {
            delete();
        } else if (choice < 55) {
            it.trimBefore(it.shard.now - random.nextInt(4_000));
        } else if (choice < 57) {
            assertEquals(APPLIED, it.drop(name, ++definitions));
            groups.remove(name);
        } else if (choice < 60 || group == null) {
            start(name);
        } else if (choice < 66) {
            sendStale(name, group);
        } else {
            ConsumerAdvance.Builder advance = advance(group);
            assertEquals(APPLIED, it.advance(name, advance));
            group.advance(advance.build());
        }
    }

    /** Several sections, so that a channel's run has slices with other channels' messages between them. */
    private void publish() {
        it.shard.now += random.nextInt(1_000);
        ShardEntry.Builder entry = ShardEntry.newBuilder();
        for (int sections = 1 + random.nextInt(4); sections > 0; sections--) {
            String channel = pick(CHANNELS);
            List<String> texts = Collections.nCopies(1 + random.nextInt(3), "text");
            entry.addSections(TestShard.to(channel, texts.toArray(String[]::new)));
            for (int i = 0; i < texts.size(); i++) {
                indexes.add(it.shard.machine.appliedIndex() + 1);
                readable.add(
                        new Message(channel, lastSerials.merge(channel, 1L, Long::sum), indexes.size(), it.shard.now));
            }
        }
        it.apply(entry);
    }

    private void delete() {
        String channel = pick(CHANNELS);
        long first = serialNearEnd(channel) + 1;
        long last = first + random.nextInt(3);
        it.apply(ShardEntry.newBuilder()
                .setRemoval(Removal.newBuilder()
                        .setChannel(channel)
                        .setFirstSerial(first)
                        .setLastSerial(last)));
        readable.removeIf(each -> each.channel().equals(channel) && first <= each.serial() && each.serial() <= last);
    }

    private void start(String name) {
        ConsumerModel group = new ConsumerModel(++definitions, pick(PATTERNS), random.nextInt(indexes.size() + 1));
        ConsumerStart.Builder start = ConsumerStart.newBuilder()
                .setGeneration(group.generation)
                .setDefinitionsVersion(definitions)
                .setPattern(group.pattern)
                .setFloor(floor(group.floor));
        assertEquals(
                APPLIED, it.command(ConsumerCommand.newBuilder().setGroup(name).setStart(start)));
        groups.put(name, group);
    }

    private void sendStale(String name, ConsumerModel group) {
        assertEquals(
                REASON_CONDITION_FAILED,
                switch (random.nextInt(3)) {
                    case 0 -> it.advance(name, advance(group).setGeneration(group.generation - 1));
                    case 1 -> it.advance(name, advance(group).setExpectedVersion(group.version + 1));
                    default -> it.drop(name, definitions - 1);
                });
    }

    private ConsumerAdvance.Builder advance(ConsumerModel group) {
        ConsumerAdvance.Builder advance = ConsumerAdvance.newBuilder()
                .setGeneration(group.generation)
                .setExpectedVersion(group.version)
                .setVersion(random.nextLong())
                .setFloor(floor(random.nextLong(group.floor, indexes.size() + 1)));
        for (String channel : CHANNELS) {
            if (random.nextInt(2) == 0) {
                advance.addRemoves(channel);
            }
            if (random.nextInt(4) == 0 && group.matches(channel)) {
                advance.addPuts(row(channel));
            }
            if (random.nextInt(4) == 0 && group.losses.containsKey(channel)) {
                advance.addReported(group.losses.get(channel));
            }
        }
        return advance;
    }

    private ChannelProgress.Builder row(String channel) {
        long done = serialNearEnd(channel);
        ChannelProgress.Builder row = ConsumingShard.row(channel, done)
                .addRetries(MessageRetry.newBuilder().setSerial(done + 1).setAttempts(random.nextInt(5)));
        for (int ranges = random.nextInt(3); ranges > 0; ranges--) {
            long first = done + 2 + random.nextInt(2);
            done = first + random.nextInt(2);
            row.addDoneAhead(DoneSerials.newBuilder().setFirst(first).setLast(done));
        }
        return row;
    }

    private void noteTrimmed() {
        for (String channel : CHANNELS) {
            long first = it.shard.machine.extent(channel).firstSerial();
            List<Message> trimmed = readable.stream()
                    .filter(each -> each.channel().equals(channel) && each.serial() < first)
                    .toList();
            groups.values().forEach(group -> trimmed.forEach(group::trimmed));
            readable.removeAll(trimmed);
        }
    }

    private void check() {
        assertEquals(groups.keySet(), it.reader().headers().keySet());
        ExportChunk.Builder channels = ExportChunk.newBuilder().setEnd(ShardSummary.getDefaultInstance());
        lastSerials.forEach((channel, last) ->
                channels.addChannelsBuilder().setChannel(channel).setLastSerial(last));
        ExportChunk exported = it.reader().backlogs().addTo(channels.build());
        exported.getPendingList().forEach(this::checkPending);
        List<ConsumerBacklog> backlogs = exported.getConsumersList();
        assertEquals(groups.size(), backlogs.size());
        for (ConsumerBacklog backlog : backlogs) {
            String name = backlog.getGroup();
            ConsumerModel group = groups.get(name);
            ConsumerProgress header = it.header(name);
            assertEquals(header, it.reader().load(name).orElseThrow().header());
            assertEquals(group.floor, header.getFloor().getShardSerial());
            assertEquals(group.lost, header.getLost());
            assertEquals(group.rows.size(), header.getChannels());
            assertEquals(Set.copyOf(group.rows.values()), Set.copyOf(it.rows(name)));
            assertEquals(
                    Set.copyOf(group.losses.values()), Set.copyOf(it.reader().losses(name, 100)));
            assertEquals(
                    group.oldestOpenMillis(readable),
                    backlog.hasOldestMs() ? OptionalLong.of(backlog.getOldestMs()) : OptionalLong.empty());
        }
    }

    private void checkPending(PendingChannels pending) {
        for (Message message : readable) {
            long serial = message.serial();
            boolean listed = pending.getChannelsList().stream()
                    .filter(row -> row.getChannel().equals(message.channel()) && serial > row.getDoneThrough())
                    .anyMatch(row -> row.getDoneAheadList().stream()
                            .noneMatch(done -> done.getFirst() <= serial && serial <= done.getLast()));
            assertEquals(
                    groups.get(pending.getGroup())
                            .oldestOpenMillis(List.of(message))
                            .isPresent(),
                    listed,
                    message::toString);
        }
    }

    private ConsumerFloor floor(long shardSerial) {
        return ConsumerFloor.newBuilder()
                .setShardSerial(shardSerial)
                .setIndex(shardSerial == 0 ? 0 : indexes.get((int) shardSerial - 1))
                .build();
    }

    private long serialNearEnd(String channel) {
        return Math.max(0, lastSerials.getOrDefault(channel, 0L) - random.nextInt(10));
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private ShardMachine machine(ShardStore store, IndexFiles files) {
        return new ShardMachine(
                TestShard.ID,
                store,
                index -> Optional.ofNullable(it.shard.log.get(index)),
                TimeSource.system(),
                new ShardMetrics(new MetricRegistry()),
                files);
    }

    /** In one batch. */
    private void catchUp(ShardMachine machine) {
        ApplyBatch batch = machine.begin();
        it.shard.log.tailMap(machine.appliedIndex(), false).forEach((index, entry) -> batch.apply(index, 1, entry));
        batch.finish();
    }

    private Path snapshot(ShardMachine source) throws IOException {
        catchUp(source);
        Path snapshot = Files.createDirectories(directory.resolve("snapshot/snapshot_" + source.appliedIndex()));
        try (SnapshotTask task = source.prepareSnapshot()) {
            task.write(snapshot, 0);
        }
        return snapshot;
    }
}

package dev.skein.replication.shard;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.skein.core.FeatureLevel;
import dev.skein.core.ShardId;
import dev.skein.core.TimeSource;
import dev.skein.core.testing.ScratchPaths;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.client.v1.Receipt;
import dev.skein.proto.client.v1.StoredMessage;
import dev.skein.proto.error.v1.Error;
import dev.skein.proto.replication.v1.Cleanup;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.proto.replication.v1.SectionChannel;
import dev.skein.proto.replication.v1.ShardEntry;
import dev.skein.proto.replication.v1.ShardPolicy;
import dev.skein.replication.ChannelPage;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.DumpedMessage;
import dev.skein.replication.PublishOutcome;
import dev.skein.replication.TailMessage;
import dev.skein.replication.shard.index.IndexLimits;
import dev.skein.replication.shard.row.Keys;
import dev.skein.replication.shard.row.Progress;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotTask;
import dev.skein.replication.store.Cursor;
import dev.skein.replication.store.InMemoryShardStore;
import dev.skein.replication.store.ShardStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;

/** A state machine with its own log and a manual clock, for tests. Defaults to term 1 and the shipped feature level. */
public final class TestShard {

    public static final ShardId ID = new ShardId("default", 3);
    public static final String ROOM = "default:room";
    public static final ByteString ALICE = producer(1);
    static final ByteString BOB = producer(2);
    static final long EPOCH = 0x5EEDL;
    public static final ShardPolicy POLICY = ShardPolicy.newBuilder()
            .setVersion(1)
            .setEpoch(EPOCH)
            .setDedupWindowMs(600_000)
            .setFeatureLevel(FeatureLevel.SUPPORTED)
            .build();

    /** So small that short tests seal and merge segments. */
    public static final IndexLimits SMALL_INDEX = new IndexLimits(3, 16, 128, 8 << 10);

    public final NavigableMap<Long, ByteString> log;
    public final ShardStore store;
    public final IndexFiles files = new IndexFiles(ID, ScratchPaths.next());
    public ShardMachine machine;
    public long now = 1_000_000;
    long wallMillis;
    long term = 1;

    public TestShard(ShardStore store) {
        this(store, new ConcurrentSkipListMap<>());
    }

    /** A replica with the same log. */
    public TestShard(ShardStore store, NavigableMap<Long, ByteString> log) {
        this.store = store;
        this.log = log;
        restart();
    }

    public static TestShard withPolicy(ShardStore store) {
        return atLevel(store, FeatureLevel.SUPPORTED);
    }

    public static TestShard atLevel(ShardStore store, int level) {
        TestShard shard = new TestShard(store);
        shard.policy(policyOfLevel(level));
        return shard;
    }

    /** The first release wrote no level. */
    public static ShardPolicy policyOfLevel(int level) {
        return POLICY.toBuilder()
                .setFeatureLevel(level == FeatureLevel.INITIAL ? 0 : level)
                .build();
    }

    /** Writes a snapshot into a new directory. */
    public Path snapshot() throws IOException {
        Path directory = Files.createDirectories(ScratchPaths.next());
        try (SnapshotTask task = machine.prepareSnapshot()) {
            task.write(directory, 0);
        }
        return directory;
    }

    /** Loads a snapshot that another replica has written, with its index files. Returns whether it was newer. */
    public boolean load(TestShard source, Path snapshot) throws IOException {
        Path copy = ScratchPaths.next();
        SnapshotCopy.copy(snapshot, source.files, copy, files);
        return machine.loadSnapshot(copy);
    }

    /** A replica that has only a snapshot of this one, and shares its log. */
    public TestShard copy() throws IOException {
        TestShard copy = new TestShard(new InMemoryShardStore(), log);
        assertTrue(copy.load(this, snapshot()));
        return copy;
    }

    public void restart() {
        machine = new ShardMachine(
                ID,
                store,
                index -> Optional.ofNullable(log.get(index)),
                clock(),
                new ShardMetrics(new MetricRegistry()),
                files);
        machine.indexer().configure(Runnable::run, SMALL_INDEX);
    }

    public void policy(ShardPolicy policy) {
        apply(ShardEntry.newBuilder().setPolicy(policy));
    }

    void policy(UnaryOperator<ShardPolicy.Builder> change) {
        ShardPolicy.Builder next = machine.policy().toBuilder();
        policy(change.apply(next).setVersion(next.getVersion() + 1).build());
    }

    public PublishOutcome publish(PublishSection.Builder section) {
        return apply(ShardEntry.newBuilder().addSections(section)).get(0);
    }

    List<PublishOutcome> apply(ShardEntry.Builder entry) {
        long index = machine.appliedIndex() + 1;
        log.put(index, entry.setTimeMs(now).build().toByteString());
        return applyLogged(index);
    }

    public List<PublishOutcome> applyLogged(long index) {
        ApplyBatch batch = machine.begin();
        List<PublishOutcome> outcomes = batch.apply(index, term, log.get(index));
        batch.finish();
        return outcomes;
    }

    public List<String> texts(String channel) {
        return texts(machine.read(ChannelQuery.forward(channel, 1, 1_000, 1 << 20)));
    }

    /** The indexes of the entries that hold retained messages. */
    public List<Long> retainedIndexes(long from, int max) {
        List<Long> indexes = new ArrayList<>();
        long start = Math.max(from, Progress.of(store).trimmedBelow);
        try (Cursor rows = store.ascending(Keys.numbered(Keys.ENTRIES, start), Keys.end(Keys.ENTRIES))) {
            while (indexes.size() < max && rows.next()) {
                indexes.add(Keys.number(rows.key()));
            }
        }
        return indexes;
    }

    public List<DumpedMessage> dump() {
        List<DumpedMessage> rows = new ArrayList<>();
        machine.dump(rows::add);
        return rows;
    }

    public ChannelPage backward(String channel, long from, int max) {
        return machine.read(new ChannelQuery(channel, from, true, max, 1 << 20, OptionalLong.empty()));
    }

    ChannelPage since(String channel, long millis) {
        return machine.read(new ChannelQuery(channel, 0, false, 100, 1 << 20, OptionalLong.of(millis)));
    }

    public static List<String> texts(ChannelPage page) {
        return page.messages().stream().map(TestShard::text).toList();
    }

    static String text(TailMessage message) {
        return decode(message).getBody().getPayload().toStringUtf8();
    }

    public static StoredMessage decode(TailMessage message) {
        try {
            return StoredMessage.parseFrom(message.encoded());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** The entry with which a leader removes the messages before a time. */
    public static ShardEntry.Builder expiry(ShardMachine machine, long beforeMillis) {
        return machine.featureLevel() < FeatureLevel.COMBINED
                ? ShardEntry.newBuilder().setTrimBeforeMs(beforeMillis)
                : ShardEntry.newBuilder()
                        .setCleanup(Cleanup.newBuilder()
                                .setBudget(Integer.MAX_VALUE)
                                .setExpiryWatermark(machine.housekeeping().nextWatermark(beforeMillis)));
    }

    static ByteString producer(int number) {
        byte[] bytes = new byte[16];
        bytes[0] = (byte) number;
        return ByteString.copyFrom(bytes);
    }

    public static PublishSection.Builder to(String channel, String... texts) {
        return PublishSection.newBuilder().addChannels(part(channel, texts));
    }

    public static SectionChannel.Builder part(String channel, String... texts) {
        SectionChannel.Builder part = SectionChannel.newBuilder().setChannel(channel);
        for (String text : texts) {
            part.addMessages(body(text));
        }
        return part;
    }

    /** To the room, with these bodies. */
    static PublishSection.Builder bodies(ByteString... bodies) {
        PublishSection.Builder section = to(ROOM);
        section.getChannelsBuilder(0).addAllMessages(List.of(bodies));
        return section;
    }

    public static PublishSection.Builder from(ByteString producer, long sequence, String... texts) {
        return to(ROOM, texts).setProducer(producer).setFirstSequence(sequence);
    }

    /** Each text is {@code id=payload}. */
    public static PublishSection.Builder withIds(String channel, String... texts) {
        PublishSection.Builder section = to(channel);
        for (String text : texts) {
            String[] parts = text.split("=");
            section.getChannelsBuilder(0)
                    .addMessages(MessageBody.newBuilder()
                            .setMessageId(parts[0])
                            .setPayload(ByteString.copyFromUtf8(parts[1]))
                            .build()
                            .toByteString());
        }
        return section;
    }

    static ByteString body(String text) {
        return MessageBody.newBuilder()
                .setPayload(ByteString.copyFromUtf8(text))
                .build()
                .toByteString();
    }

    static ByteString mortal(String text, long ttlMillis) {
        return MessageBody.newBuilder()
                .setPayload(ByteString.copyFromUtf8(text))
                .setTtlMs(ttlMillis)
                .build()
                .toByteString();
    }

    static List<Receipt> receipts(PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Accepted accepted) {
            return accepted.receipts();
        }
        throw new AssertionError("refused: " + outcome);
    }

    public static List<Long> serials(PublishOutcome outcome) {
        return receipts(outcome).stream().map(Receipt::getSerial).toList();
    }

    static List<Boolean> duplicates(PublishOutcome outcome) {
        return receipts(outcome).stream().map(Receipt::getDuplicate).toList();
    }

    public static Error refusal(PublishOutcome outcome) {
        if (outcome instanceof PublishOutcome.Refused refused) {
            return refused.error();
        }
        throw new AssertionError("accepted: " + outcome);
    }

    private TimeSource clock() {
        return new TimeSource() {
            @Override
            public long wallMillis() {
                return wallMillis;
            }

            @Override
            public long nanoTime() {
                return wallMillis * 1_000_000;
            }
        };
    }
}

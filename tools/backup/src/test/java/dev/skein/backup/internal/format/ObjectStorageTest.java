package dev.skein.backup.internal.format;

import static dev.skein.core.testing.Eventually.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.backup.BackupPruner;
import dev.skein.backup.BackupVerifier;
import dev.skein.backup.model.BackupContents;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.backup.model.BackupReport;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.backup.v1.ShardRecord;
import dev.skein.proto.client.v1.MessageBody;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import dev.skein.proto.replication.v1.MessageRun;
import dev.skein.proto.replication.v1.ShardSummary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writers that die or pause at every single request. */
class ObjectStorageTest {
    private final MemoryStore store = new MemoryStore();
    private int committed;

    @ParameterizedTest
    @CsvSource({
        "create, create, 0",
        "create, create, 3",
        "create, prune, 3",
        "prune, create, 3",
        "prune, prune, 3",
        "prune, both, 3",
        "create, both, 3",
        "create, die, 0",
        "create, die, 3",
        "prune, die, 3"
    })
    void noInterleavingDamagesTheBackupOrLosesACommit(String paused, String meanwhile, int increments) {
        for (int request = 0; ; request++) {
            store.objects.clear();
            committed = 0;
            IntStream.range(0, increments).forEach(each -> run("create", 1));
            store.before(request, () -> run(meanwhile, 2));
            try {
                run(paused, 3);
            } catch (BackupException lost) {
                assertEquals(Problem.IN_USE, lost.problem(), lost::getMessage);
            } catch (CancellationException died) {
                assertEquals("die", meanwhile);
            }
            if (!store.disarm()) {
                assertTrue(request > 10);
                return;
            }
            if (committed > 0) {
                List<BackupReport> all = verify().increments();
                assertTrue(all.get(all.size() - 1).increment() >= committed);
            }
            run("create", 4);
            run("both", 4);
            assertEquals(1, verify().increments().size());
            assertEquals(4, store.objects.size(), store.objects.keySet()::toString);
        }
    }

    @Test
    void aFileResumesAfterItsLastPartAndIsCutInsideOne() {
        BackupFile file = new ObjectStorage(store).file("000001", "chat.0");
        try (ShardFileWriter killed = ShardFileWriter.create(file, header(0))) {
            LongStream.rangeClosed(1, 6).forEach(index -> killed.write(chunk(index, 1 << 20)));
        }
        try (ShardFileWriter resumed =
                ShardFileWriter.resume(file, header(0)::equals).orElseThrow()) {
            assertEquals(4, resumed.throughIndex());
            resumed.write(chunk(5, 10));
            resumed.write(end(5));
        }
        try (ShardFileWriter again =
                ShardFileWriter.resume(file, header(0)::equals).orElseThrow()) {
            again.write(chunk(6, 10));
            ShardRecord record = again.write(end(6)).orElseThrow();
            new ShardFile(file, record).checkBlocks();
            assertEquals(6, record.getMessages());
        }
    }

    @Test
    void everyMissingTruncatedOrChangedObjectIsFound() {
        run("create", 1);
        run("create", 1);
        store.objects.remove("probe");
        for (String key : List.copyOf(store.objects.keySet())) {
            byte[] intact = store.objects.remove(key);
            assertDamaged();
            store.objects.put(key, Arrays.copyOf(intact, intact.length - 1));
            assertDamaged();
            store.objects.put(key, intact.clone());
            store.objects.get(key)[intact.length / 2]++;
            assertDamaged();
            store.objects.put(key, intact);
        }
    }

    @Test
    void aReaderListsOnceAndFetchesSeveralManifestsAtATime() {
        IntStream.range(0, 4).forEach(each -> run("create", 1));
        List<String> listed = new CopyOnWriteArrayList<>();
        CountDownLatch manifests = new CountDownLatch(4);
        MemoryStore watched = new MemoryStore() {
            @Override
            public Stream<String> list(String prefix) {
                listed.add(prefix);
                return super.list(prefix);
            }

            @Override
            public byte[] read(String key, long offset, int length) throws IOException {
                if (key.contains("/manifest/")) {
                    manifests.countDown();
                    eventually(() -> assertEquals(0, manifests.getCount()));
                }
                return super.read(key, offset, length);
            }
        };
        watched.objects.putAll(store.objects);

        assertEquals(
                4, BackupVerifier.verify(watched, progress -> {}).increments().size());
        assertEquals(List.of("", "000005/"), listed, "all files, and whether an increment is unfinished");
    }

    @Test
    void chunksComeInOrderWhileLaterFilesAreReadAhead() {
        IntStream.range(0, 5).forEach(each -> run("create", 1));
        List<ShardFile> files = new ArrayList<>();
        BackupDirectory.open(new ObjectStorage(store))
                .forEachIncrement(increment ->
                        files.addAll(0, increment.files(increment.namespaces().get(0))));
        CountDownLatch opened = new CountDownLatch(files.size());
        List<Long> serials = new ArrayList<>();

        ChunkReader.forEach(
                files,
                file -> {
                    opened.countDown();
                    eventually(() -> assertEquals(0, opened.getCount()));
                    return file.runs();
                },
                chunk -> serials.add(chunk.content().getRuns(0).getFirstSerial()));

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), serials);
    }

    @Test
    void theProbeFindsOutWhetherAnEtagMustLoseItsQuotes() {
        Storage storage = new ObjectStorage(quotingStore(true));
        try (BackupWriter writer = BackupWriter.open(storage, "c")) {
            continueAfter(0, writer, 10, 0);
        }
        assertEquals(1, BackupDirectory.open(storage).catalog().getIncrements());

        Storage refusing = new ObjectStorage(quotingStore(false));
        assertTrue(assertThrows(BackupException.class, () -> BackupWriter.open(refusing, "c"))
                .getMessage()
                .contains("with and without quotes"));
    }

    /** It never matches an ETag with quotes. */
    private static MemoryStore quotingStore(boolean matchesUnquoted) {
        return new MemoryStore() {
            @Override
            public Optional<String> version(String key) {
                return super.version(key).map(tag -> '"' + tag + '"');
            }

            @Override
            public boolean writeIf(String key, byte[] bytes, Optional<String> version) {
                return (matchesUnquoted || version.isEmpty())
                        && super.writeIf(key, bytes, version.map(tag -> '"' + tag + '"'));
            }
        };
    }

    @Test
    void aCopyInADirectoryIsReadContinuedAndPruned(@TempDir Path root) throws IOException {
        run("create", 5 << 20);
        run("create", 1);
        for (Map.Entry<String, byte[]> object : store.objects.entrySet()) {
            Files.createDirectories(root.resolve(object.getKey()).getParent());
            Files.write(root.resolve(object.getKey()), object.getValue());
        }
        Files.createDirectories(root.resolve("000003/chat.0"));
        assertEquals(verify().increments(), BackupVerifier.verify(root).increments());

        try (BackupWriter writer = BackupWriter.open(new LocalStorage(root), "c")) {
            continueAfter(2, writer, 1, 0);
        }
        BackupPruner.prune(root, Instant.MAX, progress -> {});

        assertEquals(
                3,
                BackupVerifier.verify(root)
                        .increments()
                        .get(0)
                        .namespaces()
                        .get(0)
                        .messages());
        assertFalse(Files.exists(root.resolve("000001")));
    }

    @Test
    void aCopyOfADirectoryIsReadContinuedAndPruned(@TempDir Path root) throws IOException {
        try (BackupWriter writer = BackupWriter.open(new LocalStorage(root), "c")) {
            continueAfter(0, writer, 1 << 20, 0);
        }
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                store.write(root.relativize(file).toString().replace('\\', '/'), Files.readAllBytes(file));
            }
        }
        assertEquals(BackupVerifier.verify(root), verify());
        byte[] intact = store.objects.get("000001/chat.0");
        store.write("000001/chat.0", Arrays.copyOf(intact, intact.length - 1));
        assertDamaged();
        store.write("000001/chat.0", intact);

        run("both", 1);

        assertEquals(2, verify().increments().get(0).namespaces().get(0).messages());
        assertFalse(store.objects.containsKey("000001/chat.0"));
    }

    @Test
    void aUsedPrefixAndAStoreWithoutConditionsAreRefused() {
        store.write("photo.jpg", new byte[1]);
        assertEquals(
                Problem.NOT_A_BACKUP,
                assertThrows(BackupException.class, () -> run("create", 1)).problem());
        Storage careless = new ObjectStorage(new MemoryStore() {
            @Override
            public boolean writeIf(String key, byte[] bytes, Optional<String> version) {
                write(key, bytes);
                return true;
            }
        });
        assertTrue(assertThrows(BackupException.class, () -> BackupWriter.open(careless, "c"))
                .getMessage()
                .contains("ignores conditional writes"));
    }

    @Test
    void pruningKeepsANamespaceThatOneIncrementDidNotKnow() {
        create(10);
        try (BackupWriter writer = BackupWriter.open(new ObjectStorage(store), "c")) {
            long after = writer.backup()
                    .lastIncrement()
                    .namespaces()
                    .get(0)
                    .getShards(0)
                    .getThroughIndex();
            writer.nextIncrement().commit(Manifest.newBuilder(), List.of());
            continueAfter(after, writer, 10, 1_000);
        }

        assertEquals(0, BackupPruner.prune(store, Instant.EPOCH, progress -> {}).messagesRemoved());
        assertEquals(2, verify().increments().size());
    }

    private void run(String operation, int payloadBytes) {
        switch (operation) {
            case "create" -> create(payloadBytes);
            case "prune" -> BackupPruner.prune(store, Instant.MAX, progress -> {});
            case "both" -> {
                create(payloadBytes);
                run("prune", 0);
            }
            default -> throw new CancellationException();
        }
    }

    private void create(int payloadBytes) {
        try (BackupWriter writer = BackupWriter.open(new ObjectStorage(store), "c")) {
            long after = writer.backup().catalog().getIncrements() == 0
                    ? 0
                    : writer.backup()
                            .read(BackupDirectory::lastIncrement)
                            .namespaces()
                            .get(0)
                            .getShards(0)
                            .getThroughIndex();
            continueAfter(after, writer, payloadBytes, 0);
        }
    }

    private void continueAfter(long after, BackupWriter writer, int payloadBytes, long timeMillis) {
        IncrementWriter increment = writer.nextIncrement();
        BackupFile file = increment.shardFile("chat", 0);
        try (ShardFileWriter shard = ShardFileWriter.resume(file, header(after)::equals)
                .orElseGet(() -> ShardFileWriter.create(file, header(after)))) {
            shard.write(chunk(shard.throughIndex() + 1, payloadBytes));
            NamespaceRecord namespace = NamespaceRecord.newBuilder()
                    .setSpec(NamespaceSpec.newBuilder().setName("chat").setShards(1))
                    .addShards(shard.write(end(shard.throughIndex())).orElseThrow())
                    .build();
            increment.commit(Manifest.newBuilder().setTimeMs(timeMillis).putExisting("chat", 0), List.of(namespace));
            committed++;
        }
    }

    private BackupContents verify() {
        return BackupVerifier.verify(store, progress -> {});
    }

    private void assertDamaged() {
        assertEquals(
                Problem.DAMAGED,
                assertThrows(BackupException.class, this::verify).problem());
    }

    private static ShardHeader header(long afterIndex) {
        return ShardHeader.newBuilder().setEpoch(7).setAfterIndex(afterIndex).build();
    }

    private static ExportChunk chunk(long index, int payloadBytes) {
        byte[] payload = new byte[payloadBytes];
        new Random(index).nextBytes(payload);
        return ExportChunk.newBuilder()
                .addRuns(MessageRun.newBuilder()
                        .setChannel("chat:a")
                        .setFirstSerial(index)
                        .addBodies(MessageBody.newBuilder()
                                .setPayload(ByteString.copyFrom(payload))
                                .build()
                                .toByteString()))
                .setThroughIndex(index)
                .build();
    }

    private static ExportChunk end(long index) {
        return ExportChunk.newBuilder()
                .addChannels(ChannelState.newBuilder()
                        .setChannel("chat:a")
                        .setFirstSerial(1)
                        .setLastSerial(index))
                .setThroughIndex(index)
                .setEnd(ShardSummary.newBuilder().addEpochs(7))
                .build();
    }
}

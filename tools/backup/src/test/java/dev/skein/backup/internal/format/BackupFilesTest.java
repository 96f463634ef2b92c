package dev.skein.backup.internal.format;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.backup.BackupVerifier;
import dev.skein.backup.model.BackupContents;
import dev.skein.backup.model.BackupException;
import dev.skein.backup.model.BackupException.Problem;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.backup.v1.FileDigest;
import dev.skein.proto.backup.v1.Keys;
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
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class BackupFilesTest {

    private static final String CLUSTER = "cluster-1";

    @TempDir
    Path root;

    @Test
    void verificationListsTheIncrements() {
        addIncrement(0, 2);
        addIncrement(2, 5);

        BackupContents backup = BackupVerifier.verify(root);

        assertEquals(CLUSTER, backup.clusterId());
        assertEquals(
                List.of(2L, 3L),
                backup.increments().stream()
                        .map(each -> each.namespaces().get(0).messages())
                        .toList());
        assertFalse(backup.unfinished());
    }

    @Test
    void everyChangedByteIsFound() throws IOException {
        addIncrement(0, 1);
        addIncrement(1, 2);
        for (Path file : files()) {
            byte[] intact = Files.readAllBytes(file);
            for (int at = 0; at < intact.length; at++) {
                byte[] changed = intact.clone();
                changed[at] ^= (byte) (1 << (at % 8));
                Files.write(file, changed, StandardOpenOption.WRITE);
                assertDamaged(file);
            }
            Files.write(file, intact);
        }
    }

    @Test
    void everyTruncatedExtendedOrMissingFileIsFound() throws IOException {
        addIncrement(0, 1);
        addIncrement(1, 2);
        for (Path file : files()) {
            byte[] intact = Files.readAllBytes(file);
            Files.write(file, new byte[1], StandardOpenOption.APPEND);
            assertDamaged(file);
            for (int length = intact.length - 1; length >= 0; length--) {
                truncate(file, length);
                assertDamaged(file);
            }
            Files.delete(file);
            assertDamaged(file);
            Files.write(file, intact);
        }
    }

    @Test
    void anIntactFileOfAnotherIncrementIsFound() throws IOException {
        addIncrement(0, 1);
        addIncrement(1, 2);
        addIncrement(2, 3);
        Files.copy(root.resolve("000002/chat.0"), root.resolve("000003/chat.0"), StandardCopyOption.REPLACE_EXISTING);

        assertDamaged(root.resolve("000003/chat.0"));
    }

    @Test
    void aNewerFormatIsNeitherReadNorExtended() throws IOException {
        addIncrement(0, 1);
        Files.write(root.resolve("catalog"), Framing.header(3).array(), StandardOpenOption.WRITE);

        BackupException refused = assertProblem(Problem.NEWER_FORMAT, () -> BackupVerifier.verify(root));
        assertTrue(refused.getMessage().contains("format version: 3 (expected: at most 2)"), refused::getMessage);
        assertProblem(Problem.NEWER_FORMAT, () -> addIncrement(1, 2));
    }

    @Test
    void aShardFileCutAtAnyByteResumesToTheSameContents() throws IOException {
        Path file = root.resolve("shard");
        ShardRecord whole = write(ShardFileWriter.create(new LocalFile(file), header(0)), 3);
        byte[] bytes = Files.readAllBytes(file);
        Set<Long> resumedAfter = new TreeSet<>();
        for (int length = 0; length <= bytes.length; length++) {
            truncate(file, length);
            ShardFileWriter writer = ShardFileWriter.resume(new LocalFile(file), header(0)::equals)
                    .orElseGet(() -> ShardFileWriter.create(new LocalFile(file), header(0)));
            resumedAfter.add(writer.throughIndex());
            assertEquals(whole, write(writer, 3));
        }
        assertEquals(Set.of(0L, 1L, 2L, 3L), resumedAfter);
    }

    @Test
    void anUnfinishedIncrementIsNotPartOfTheBackup() {
        try (BackupWriter first = open(root, CLUSTER)) {
            write(ShardFileWriter.create(first.nextIncrement().shardFile("chat", 0), header(0)), 1);
        }
        assertProblem(Problem.NOT_A_BACKUP, () -> BackupVerifier.verify(root));

        addIncrement(0, 1);
        try (BackupWriter second = open(root, CLUSTER)) {
            write(ShardFileWriter.create(second.nextIncrement().shardFile("other", 0), header(0)), 1);
        }
        assertEquals(1, BackupVerifier.verify(root).increments().size());
        assertTrue(BackupVerifier.verify(root).unfinished());

        addIncrement(1, 2);
        assertFalse(Files.exists(root.resolve("000002/other.0")));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aFullDiskFailsTheIncrementAndKeepsTheBackup() throws IOException {
        addIncrement(0, 1);
        Files.createDirectory(root.resolve("000002"));
        for (String name : List.of("000002/chat.0", "catalog.new")) {
            Path full = Files.createSymbolicLink(root.resolve(name), Path.of("/dev/full"));

            BackupException failed = assertProblem(Problem.STORAGE, () -> addIncrement(1, 2));

            assertTrue(failed.getMessage().startsWith("cannot write " + full), failed::getMessage);
            assertEquals(1, BackupVerifier.verify(root).increments().size());
            Files.delete(full);
        }
        addIncrement(1, 2);
        assertEquals(2, BackupVerifier.verify(root).increments().size());
    }

    @Test
    void aDirectoryIsRefusedIfItIsInUseOrNotThisClustersBackup() throws IOException {
        try (BackupWriter writing = open(root.resolve("a"), CLUSTER)) {
            assertProblem(
                    Problem.IN_USE, () -> open(Path.of(writing.backup().root().toString()), CLUSTER));
        }
        assertProblem(Problem.OTHER_CLUSTER, () -> open(root.resolve("a"), "cluster-2"));
        assertProblem(Problem.NOT_A_BACKUP, () -> open(root, CLUSTER));
        assertProblem(Problem.STORAGE, () -> open(Files.createFile(root.resolve("file")), CLUSTER));
        assertProblem(Problem.NOT_A_BACKUP, () -> BackupVerifier.verify(root.resolve("missing")));
    }

    @Test
    void theSnapshotDirectoryOfANetworkMountIsTolerated() throws IOException {
        Files.createDirectories(root.resolve(".snapshot/hourly"));
        addIncrement(0, 1);
        assertEquals(1, BackupVerifier.verify(root).increments().size());
    }

    @Test
    void textIsCompressedAndRandomBytesDoNotGrow() throws IOException {
        byte[] noise = new byte[200_000];
        new Random(1).nextBytes(noise);
        MessageBody random =
                MessageBody.newBuilder().setPayload(ByteString.copyFrom(noise)).build();
        MessageBody text = MessageBody.newBuilder()
                .setPayload(ByteString.copyFromUtf8("hello ".repeat(40_000)))
                .build();
        Path file = root.resolve("blocks");

        FileDigest digest =
                BlockWriter.writeFile(new LocalFile(file), List.of(random, text, MessageBody.getDefaultInstance()));

        assertTrue(Files.size(file) < noise.length + 4_000);
        try (BlockReader blocks = BlockReader.open(new LocalFile(file), digest)) {
            assertEquals(random, blocks.read(MessageBody.parser()));
            assertEquals(text, blocks.read(MessageBody.parser()));
            assertEquals(MessageBody.getDefaultInstance(), blocks.read(MessageBody.parser()));
            assertFalse(blocks.hasNext());
        }
    }

    /** One message for each Raft index, with that index as its serial. */
    private void addIncrement(long afterIndex, long throughIndex) {
        try (BackupWriter writer = open(root, CLUSTER)) {
            IncrementWriter increment = writer.nextIncrement();
            ShardRecord shard =
                    write(ShardFileWriter.create(increment.shardFile("chat", 0), header(afterIndex)), throughIndex);
            NamespaceRecord namespace = NamespaceRecord.newBuilder()
                    .setSpec(NamespaceSpec.newBuilder().setName("chat").setShards(1))
                    .addShards(shard)
                    .build();
            increment.commit(
                    Manifest.newBuilder()
                            .setKeys(increment.writeKeys(
                                    Stream.of(Keys.getDefaultInstance(), Keys.getDefaultInstance())::forEach)),
                    List.of(namespace));
        }
    }

    private static ShardRecord write(ShardFileWriter writer, long throughIndex) {
        try (writer) {
            for (long index = writer.throughIndex() + 1; index <= throughIndex; index++) {
                MessageBody body = MessageBody.newBuilder()
                        .setPayload(ByteString.copyFromUtf8("la".repeat(40)))
                        .build();
                writer.write(ExportChunk.newBuilder()
                        .addRuns(MessageRun.newBuilder()
                                .setChannel("chat:a")
                                .setFirstSerial(index)
                                .addBodies(body.toByteString()))
                        .setThroughIndex(index)
                        .build());
            }
            return writer.write(ExportChunk.newBuilder()
                            .addChannels(ChannelState.newBuilder()
                                    .setChannel("chat:a")
                                    .setLastSerial(throughIndex))
                            .setThroughIndex(throughIndex)
                            .setEnd(ShardSummary.newBuilder().addEpochs(7))
                            .build())
                    .orElseThrow();
        }
    }

    private static BackupWriter open(Path directory, String cluster) {
        return BackupWriter.open(new LocalStorage(directory), cluster);
    }

    private static ShardHeader header(long afterIndex) {
        return ShardHeader.newBuilder().setEpoch(7).setAfterIndex(afterIndex).build();
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            return tree.filter(file -> Files.isRegularFile(file) && !file.endsWith("lock"))
                    .toList();
        }
    }

    private static void truncate(Path file, int length) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.truncate(length);
        }
    }

    private void assertDamaged(Path file) {
        BackupException found = assertProblem(Problem.DAMAGED, () -> BackupVerifier.verify(root));
        assertTrue(found.getMessage().contains(file.toString()), found::getMessage);
    }

    private static BackupException assertProblem(Problem problem, Executable action) {
        BackupException failure = assertThrows(BackupException.class, action);
        assertEquals(problem, failure.problem(), failure::getMessage);
        return failure;
    }
}

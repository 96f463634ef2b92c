package dev.skein.replication.host;

import static dev.skein.core.testing.Eventually.eventually;
import static dev.skein.replication.host.TestCluster.section;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.skein.core.FileTree;
import dev.skein.core.ShardId;
import dev.skein.proto.admin.v1.AlterNamespaceRequest;
import dev.skein.proto.admin.v1.NamespaceSpec;
import dev.skein.proto.admin.v1.Retention;
import dev.skein.proto.admin.v1.SurvivalGoal;
import dev.skein.proto.replication.v1.PublishSection;
import dev.skein.replication.ChannelQuery;
import dev.skein.replication.DiskReport.Condition;
import dev.skein.replication.ReplicationException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** How a long history is copied, repaired and removed, on real Raft and RocksDB. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class HistoryIT {

    private static final ShardId SHARD = new ShardId("chat", 0);
    private static final ByteString PRODUCER = ByteString.copyFromUtf8("0123456789abcdef");
    private static final List<String> NODES = List.of("us-a", "eu-a", "ap-a");
    private static final String FAR = "ap-a";
    private static final String ROOM = "chat:" + "room".repeat(40);
    private static final int CHANNELS = 500;
    private static final int FLIPPED_BYTE = 30;

    @TempDir
    Path directory;

    private TestCluster cluster() throws IOException {
        return new TestCluster(directory, "us/a", "eu/a", "ap/a");
    }

    /** A shard that is created earlier learns the level late, and writes snapshots without index files until then. */
    private static void create(TestCluster cluster, String name) {
        cluster.awaitNewestLevel();
        cluster.createNamespace(NamespaceSpec.newBuilder()
                .setName(name)
                .setShards(1)
                .setSurvivalGoal(SurvivalGoal.SURVIVAL_GOAL_REGION)
                .setHomeRegion("us")
                .build());
    }

    /** Entries that make much index: every message goes to another channel with a long name. */
    private static void fill(TestCluster cluster, int entries) {
        for (int entry = 0; entry < entries; entry++) {
            PublishSection.Builder section =
                    PublishSection.newBuilder().setProducer(PRODUCER).setFirstSequence(entry * (long) CHANNELS + 1);
            for (int channel = 0; channel < CHANNELS; channel++) {
                String name = ROOM + channel;
                section.addChannels(section(name, PRODUCER, 0, "text").getChannels(0));
            }
            cluster.publish(SHARD, section.build());
        }
        cluster.awaitEqualReplicas(SHARD);
        for (String node : NODES) {
            // The second call releases the Raft log.
            cluster.node(node).replica(SHARD).orElseThrow().snapshot().join();
            cluster.node(node).replica(SHARD).orElseThrow().snapshot().join();
        }
    }

    /** Whether the far replica serves a channel's whole history. */
    private static boolean reads(TestCluster cluster, int messages) {
        ChannelQuery all = ChannelQuery.forward(ROOM + 7, 1, 1_000, 1 << 20);
        try {
            return cluster.node(FAR)
                    .replica(SHARD)
                    .filter(replica -> replica.read(all).messages().size() == messages)
                    .isPresent();
        } catch (ReplicationException notYet) {
            return false;
        }
    }

    private static Path group(TestCluster cluster, String node) {
        return cluster.directoryOf(node).resolve("groups").resolve("chat--0");
    }

    private static List<File> files(Path parent, String ending) {
        File[] all = parent.toFile().listFiles(file -> file.getName().endsWith(ending));
        return all == null ? List.of() : Arrays.asList(all);
    }

    private static Optional<Path> written(Path parent, String ending) {
        return files(parent, ending).stream()
                .filter(file -> file.length() > FLIPPED_BYTE)
                .map(File::toPath)
                .findFirst();
    }

    private static long partialBytes(TestCluster cluster) {
        return files(group(cluster, FAR).resolve("incoming"), ".idx").stream()
                .mapToLong(File::length)
                .sum();
    }

    /** Starts and stops the far node three times. At this rate, each start adds one piece to the partial file. */
    private static boolean copiesThreePiecesInOneTerm(TestCluster cluster) {
        long term = cluster.leader(SHARD).report().term();
        BooleanSupplier elected = () -> cluster.leader(SHARD).report().term() != term;
        for (int start = 0; start < 3; start++) {
            long before = partialBytes(cluster);
            cluster.catchUpRate(1).start(FAR);
            eventually("another piece arrives", () -> partialBytes(cluster) > before || elected.getAsBoolean());
            cluster.stop(FAR);
        }
        return !elected.getAsBoolean();
    }

    @Test
    void theCopyOfASnapshotResumesWhereItStopped() throws IOException {
        try (TestCluster cluster = cluster().startAll()) {
            create(cluster, "chat");
            fill(cluster, 50);
            cluster.stop(FAR);
            cluster.wipe(FAR);

            // A new leader offers other files, so an election restarts the copy of the current one.
            while (!copiesThreePiecesInOneTerm(cluster)) {
                FileTree.delete(group(cluster, FAR).resolve("incoming"));
            }
            cluster.catchUpRate(1 << 30).start(FAR);

            eventually("everything is here", () -> reads(cluster, 50));
            cluster.awaitEqualReplicas(SHARD);
            assertFalse(Files.exists(group(cluster, FAR).resolve("incoming")));
        }
    }

    @Test
    void corruptIndexFilesAreRepairedWhileTheNodeRuns() throws IOException {
        try (TestCluster cluster = cluster().scrubbing().startAll()) {
            create(cluster, "chat");
            fill(cluster, 40);
            Path logIndex = cluster.directoryOf(FAR).resolve("log").resolve("index");
            Path messageIndex = group(cluster, FAR).resolve("index");
            // RocksDB creates a table file before it writes to it.
            eventually(
                    "the log index is on disk", () -> written(logIndex, ".sst").isPresent());

            RotIT.flipAt(written(logIndex, ".sst").orElseThrow(), FLIPPED_BYTE);
            RotIT.flipAt(written(messageIndex, ".idx").orElseThrow(), FLIPPED_BYTE);

            eventually("both are found", () -> cluster.node(FAR).scrubbed().found() >= 2);
            eventually(
                    "the log index is rebuilt", () -> files(logIndex, "corrupt").isEmpty());
            eventually(
                    "the message index is written again",
                    () -> !files(messageIndex, ".idx").isEmpty());
            cluster.stop(FAR);
            FileTree.delete(cluster.directoryOf(FAR).resolve("store"));
            cluster.start(FAR);
            eventually("the store is rebuilt from them", () -> reads(cluster, 40));
            assertEquals(List.of(), List.copyOf(cluster.fatal()));
        }
    }

    @Test
    void shorterRetentionFreesFullDisksWithoutTrafficAndAcrossARestart() throws IOException {
        ShardId kept = new ShardId("kept", 0);
        try (TestCluster cluster = cluster().startAll()) {
            create(cluster, "chat");
            create(cluster, "kept");
            for (int i = 1; i <= 30; i++) {
                cluster.publish(kept, section("kept:room", PRODUCER, i, "k".repeat(i <= 10 ? 300_000 : 100)));
                cluster.publish(SHARD, section("chat:room", PRODUCER, i, i <= 10 ? "first" : "expiring".repeat(9_000)));
            }
            cluster.awaitEqualReplicas(SHARD);
            cluster.awaitEqualReplicas(kept);
            for (String node : NODES) {
                cluster.disk(node, "free=" + (40 << 20));
                eventually("full", () -> cluster.node(node).disk().condition() == Condition.FULL);
            }
            assertTrue(hasExpiring(cluster, FAR));

            cluster.alterNamespace(AlterNamespaceRequest.newBuilder()
                    .setName("chat")
                    .setRetention(Retention.newBuilder().setAgeMs(1_000)));
            eventually("trimmed", () -> cluster.holds(FAR, SHARD, 0));
            cluster.stop(FAR);
            cluster.disk(FAR, "");
            cluster.start(FAR);

            for (String node : NODES) {
                eventually(node + " has no expired message in its log", () -> !hasExpiring(cluster, node));
                assertEquals(30, cluster.dump(node, kept).size());
            }
        }
    }

    private static boolean hasExpiring(TestCluster cluster, String node) {
        for (File segment : files(cluster.directoryOf(node).resolve("log"), ".log")) {
            try {
                if (new String(Files.readAllBytes(segment.toPath()), StandardCharsets.ISO_8859_1)
                        .contains("expiring")) {
                    return true;
                }
            } catch (NoSuchFileException reclaimed) {
                return true;
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }
        return false;
    }
}

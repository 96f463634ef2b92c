package dev.skein.backup.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.skein.backup.internal.format.BackupFile;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.internal.format.ShardFileWriter;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.client.v1.GapCause;
import dev.skein.proto.replication.v1.ChannelState;
import dev.skein.proto.replication.v1.ExportChunk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A recovery keeps two of three messages without recording its ancestor, and assigns serial 3 again. A namespace that
 * was copied from one of the two histories then deletes all three, and is lost.
 */
class LostNamespaceTest {

    private static final String CHANNEL = "chat:a";
    private static final long LOST_EPOCH = 9;

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"1, 1, 3", "1, 2, 2", "2, 1, 2", "2, 2, 3"})
    void itsDeletionsApplyToTheSharedMessagesOfEitherHistory(int copied, int restored, long lastDeleted) {
        List<ShardFile> histories = List.of(file(1, channel(), 10, 20, 30), file(2, channel(), 10, 20, 50));
        ChannelState.Builder copy = channel();
        copy.addEpochsBuilder().setEpoch(copied).setSerial(3);
        copy.addGapsBuilder().setFirstSerial(1).setLastSerial(3).setCause(GapCause.GAP_CAUSE_DELETED);
        NamespaceVersion returned = version(1, histories.get(1));
        LostNamespace lost = new LostNamespace(
                returned, List.of(version(LOST_EPOCH, file(LOST_EPOCH, copy)), returned, version(1, histories.get(0))));

        assertEquals(List.of(lastDeleted), gapEnds(lost, histories.get(restored - 1)));
    }

    @Test
    void itsDeletionsApplyToACopyWhoseLogTimePrecedesEveryEarlierFile() {
        ChannelState.Builder copy = channel();
        copy.addEpochsBuilder().setEpoch(1).setSerial(3);
        copy.addGapsBuilder().setFirstSerial(1).setLastSerial(1).setCause(GapCause.GAP_CAUSE_DELETED);
        ShardFile rewound = file(2, channel(), 10, 20);
        LostNamespace lost = new LostNamespace(
                version(1, rewound),
                List.of(version(LOST_EPOCH, file(LOST_EPOCH, copy)), version(1, file(1, channel(), 10, 20, 30))));

        assertEquals(List.of(1L), gapEnds(lost, rewound));
    }

    private static List<Long> gapEnds(LostNamespace lost, ShardFile restored) {
        Optional<ShardFile> last = Optional.of(restored);
        var plan = new RestorePlan.Shard(List.of(restored), last, last, List.of(), 0, Optional.empty());
        List<Long> ends = new ArrayList<>();
        lost.changesFrom(0, plan)
                .forEach(change -> change.forEachRemoval(
                        state -> state.getGapsList().forEach(gap -> ends.add(gap.getLastSerial()))));
        return ends;
    }

    private static ChannelState.Builder channel() {
        return ChannelState.newBuilder().setChannel(CHANNEL).setFirstSerial(1).setLastSerial(3);
    }

    private static NamespaceVersion version(long epoch, ShardFile file) {
        return new NamespaceVersion(
                Manifest.getDefaultInstance(),
                NamespaceRecord.newBuilder().setEpoch(epoch).build(),
                List.of(file));
    }

    private ShardFile file(long epoch, ChannelState.Builder channel, long... messageTimes) {
        ExportChunk.Builder runs = ExportChunk.newBuilder().setEpoch(epoch);
        for (long time : messageTimes) {
            runs.setTimeMs(time)
                    .addRunsBuilder()
                    .setChannel(CHANNEL)
                    .setFirstSerial(runs.getRunsCount())
                    .setTimeMs(time)
                    .addBodies(ByteString.EMPTY);
        }
        ExportChunk.Builder end = runs.clone().clearRuns().addChannels(channel);
        end.getEndBuilder();
        BackupFile path = new LocalStorage(root).file("", "epoch-" + epoch);
        ShardHeader header = ShardHeader.newBuilder()
                .setEpoch(epoch)
                .setNamespaceEpoch(epoch == LOST_EPOCH ? epoch : 1)
                .build();
        try (ShardFileWriter writer = ShardFileWriter.create(path, header)) {
            writer.write(runs.build());
            return new ShardFile(path, writer.write(end.build()).orElseThrow());
        }
    }
}

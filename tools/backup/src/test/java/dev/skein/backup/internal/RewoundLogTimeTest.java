package dev.skein.backup.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.skein.backup.model.RestoreOptions;
import dev.skein.backup.internal.format.BackupFile;
import dev.skein.backup.internal.format.LocalStorage;
import dev.skein.backup.internal.format.ShardFile;
import dev.skein.backup.internal.format.ShardFileWriter;
import dev.skein.proto.admin.v1.ConsumerGroup;
import dev.skein.proto.backup.v1.Manifest;
import dev.skein.proto.backup.v1.NamespaceRecord;
import dev.skein.proto.backup.v1.ShardHeader;
import dev.skein.proto.replication.v1.ExportChunk;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A copy taken directly after a forced recovery has the survivor's log time, which precedes the lost entries. */
class RewoundLogTimeTest {

    @TempDir
    Path root;

    @ParameterizedTest
    @CsvSource({"150, 0", "250, 0", "299, 0", "300, 1", "9999, 1"})
    void theLaterHistoryBeginsWithItsIncrement(long until, int expected) {
        List<ShardFile> files = List.of(fullCopy(1, 200), fullCopy(2, 100));
        List<NamespaceVersion> versions = List.of(version(1, 210, files.get(0)), version(1, 300, files.get(1)));
        RestoreOptions options = RestoreOptions.defaults().withUntil(Instant.ofEpochMilli(until));

        for (RestoreOptions each : List.of(options, options.withUndoRemovals(true))) {
            assertEquals(
                    files.get(expected),
                    new ShardHistory(versions, 0, each, _ -> {}).choose().last());
        }
    }

    @Test
    void aLostNamespaceExistsUntilTheIncrementOfTheReturnedOne() {
        NamespaceVersion returned = version(1, 300, fullCopy(3, 100));
        LostNamespace lost = new LostNamespace(
                returned, List.of(version(2, 210, fullCopy(2, 200)), version(1, 110, fullCopy(1, 100))));

        assertTrue(lost.removesFrom(returned, RestoreOptions.defaults().withUntil(Instant.ofEpochMilli(250))));
        assertFalse(lost.removesFrom(returned, RestoreOptions.defaults().withUntil(Instant.ofEpochMilli(300))));
    }

    @Test
    void theSettingsFromBeforeTheRecoveryApply() {
        List<ShardFile> files = List.of(fullCopy(1, 200), fullCopy(2, 100));
        NamespaceRecord.Builder before = NamespaceRecord.newBuilder();
        before.addGroupsBuilder().getSpecBuilder().setName("lost");
        EarlierSettings settings = new EarlierSettings(
                List.of(
                        new NamespaceVersion(manifest(210), before.build(), files.subList(0, 1)),
                        version(0, 300, files.get(1))),
                250);
        List<ConsumerGroup> groups = new ArrayList<>();

        settings.addShard(
                files,
                new RestorePlan.Shard(
                        files.subList(0, 1), Optional.empty(), Optional.empty(), List.of(), 0, Optional.empty()));
        settings.preferGroupsIn(groups, _ -> {});

        assertEquals(before.getGroupsList(), groups);
    }

    private static NamespaceVersion version(long epoch, long incrementMillis, ShardFile file) {
        return new NamespaceVersion(
                manifest(incrementMillis),
                NamespaceRecord.newBuilder().setEpoch(epoch).build(),
                List.of(file));
    }

    private static Manifest manifest(long timeMillis) {
        return Manifest.newBuilder().setTimeMs(timeMillis).build();
    }

    private ShardFile fullCopy(long epoch, long logTimeMillis) {
        BackupFile path = new LocalStorage(root).file("", "epoch-" + epoch);
        ExportChunk.Builder end = ExportChunk.newBuilder().setEpoch(epoch).setTimeMs(logTimeMillis);
        end.getEndBuilder();
        try (ShardFileWriter writer = ShardFileWriter.create(
                path, ShardHeader.newBuilder().setEpoch(epoch).build())) {
            return new ShardFile(path, writer.write(end.build()).orElseThrow());
        }
    }
}

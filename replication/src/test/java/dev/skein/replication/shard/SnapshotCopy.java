package dev.skein.replication.shard;

import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;

/** Copies a snapshot between two replicas of a test, as a download does. */
public final class SnapshotCopy {
    private SnapshotCopy() {}

    /** Copies the snapshot's own files into a directory, and the index files that the receiver lacks. Returns those. */
    public static List<String> copy(Path snapshot, IndexFiles from, Path directory, IndexFiles to) throws IOException {
        Files.createDirectories(directory);
        for (String name : SnapshotFile.needsHeads(snapshot)
                ? List.of(SnapshotFile.NAME, SnapshotFile.HEADS)
                : List.of(SnapshotFile.NAME)) {
            Files.copy(snapshot.resolve(name), directory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        List<String> lacking = to.lacking(directory, from.namesFor(snapshot));
        for (String name : lacking) {
            to.add(name, Files.copy(from.serve(name, true), directory.resolve("copy")));
        }
        return lacking;
    }
}

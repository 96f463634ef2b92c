package dev.skein.replication.jraft.storage;

import dev.skein.replication.nodelog.datadir.SlotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The term of a group's replica as its directory has it, for whoever doesn't run the replica. */
public final class SavedTerm {

    public static final String FILE = "raft-meta";

    private SavedTerm() {}

    /** Whether a replica has promised anything there. */
    public static boolean isThere(Path group) {
        return Files.exists(group.resolve(FILE));
    }

    /**
     * Reads it.
     *
     * @param group the group's directory
     * @return 0 when no replica has ever promised anything there
     */
    public static long of(Path group) throws IOException {
        return SlotFile.read(group.resolve(FILE)).map(ByteBuffer::getLong).orElse(0L);
    }
}

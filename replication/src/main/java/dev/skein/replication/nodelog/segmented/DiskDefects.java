package dev.skein.replication.nodelog.segmented;

import dev.skein.replication.Mutation;
import dev.skein.replication.nodelog.datadir.AppendFile;
import dev.skein.replication.nodelog.index.Segments;
import java.io.IOException;
import java.util.Optional;

/** Where a {@link Mutation} makes the log's disk lose writes. A server's class path has no implementation. */
public interface DiskDefects {

    /** Present only while a mutation is switched on. */
    Optional<DiskDefects> ACTIVE = Mutation.load(DiskDefects.class);

    AppendFile.Opener opener();

    /** Called at start, before the log is replayed. */
    void crashed(Segments segments, long durable) throws IOException;
}

package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.Catalog;
import dev.skein.proto.backup.v1.FileDigest;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Where a backup is: a catalog, and directories of files. Its {@code toString()} names it in messages. */
public interface Storage {
    String CATALOG = "catalog";

    BackupFile file(String directory, String name);

    boolean hasDirectory(String directory) throws IOException;

    /** Empty if there is no such file. */
    Optional<Catalog> catalog() throws IOException;

    /** Prepares for writing. Where the storage has locks, the result excludes other writers until it is closed. */
    Closeable beginWriting() throws IOException;

    boolean hasLock();

    /** Replaces the catalog atomically and durably, if it is still the expected one. Returns whether it did. */
    boolean replaceCatalog(Optional<Catalog> expected, Catalog next) throws IOException;

    void createDirectory(String directory);

    /** Makes the names of a directory's files durable. */
    void syncDirectory(String directory);

    /** Deletes what interrupted or competing writers left in a committed directory. */
    void keepOnly(String directory, Map<String, FileDigest> files) throws IOException;

    void deleteDirectories(Predicate<String> obsolete) throws IOException;
}

package dev.skein.replication.store;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;

/**
 * RocksDB's native library, which comes in a jar and has to be a file to be loaded. RocksDB itself deletes that file of 17 MB when the process
 * ends in peace, so that each node that was killed would leave one behind; here it is gone as soon as it is loaded.
 */
public final class NativeRocks {

    private static final String DIRECTORY_VARIABLE = "ROCKSDB_SHAREDLIB_DIR";
    private static final String REMEDY =
            "; set " + DIRECTORY_VARIABLE + " to a writable directory on a file system that allows execution";

    private static boolean loaded;

    private NativeRocks() {}

    /** Where native libraries are extracted: {@code ROCKSDB_SHAREDLIB_DIR}, or else the temporary directory. */
    public static Path parentDirectory() {
        String configured = System.getenv().getOrDefault(DIRECTORY_VARIABLE, "");
        return Path.of(configured.isBlank() ? System.getProperty("java.io.tmpdir") : configured.strip())
                .toAbsolutePath();
    }

    /**
     * Loads the library unless this process has it.
     *
     * @throws NativeLibraryException with the cause and the remedy
     */
    public static synchronized void load() {
        if (loaded) {
            return;
        }
        Path parent = parentDirectory();
        try {
            Path directory = Files.createTempDirectory(parent, "skein-rocksdb-");
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
            } catch (UnsatisfiedLinkError | RuntimeException refused) {
                throw new NativeLibraryException(diagnose(directory, refused), refused);
            } finally {
                deleteNow(directory);
            }
        } catch (IOException unwritable) {
            String cause =
                    Files.isDirectory(parent) ? " cannot be written (" + unwritable + ")" : " is not a directory";
            throw new NativeLibraryException(parent + cause + REMEDY, unwritable);
        }
        loaded = true;
    }

    /** On a noexec mount, the kernel denies execute access even to a file that has the permission. */
    private static String diagnose(Path directory, Throwable refused) {
        File[] files = directory.toFile().listFiles();
        if (files != null && files.length > 0 && files[0].setExecutable(true) && !files[0].canExecute()) {
            return directory.getParent() + " is mounted noexec" + REMEDY;
        }
        return refused.getMessage() + " (expected: a platform that RocksDB supports, with libstdc++ installed; this is "
                + System.getProperty("os.name") + " on " + System.getProperty("os.arch") + ")";
    }

    /** Where a loaded library can't be deleted, as on Windows, RocksDB does it at the end of the process. */
    private static void deleteNow(Path directory) {
        File[] files = directory.toFile().listFiles();
        for (File file : files == null ? new File[0] : files) {
            file.delete();
        }
        directory.toFile().delete();
    }
}

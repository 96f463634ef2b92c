package dev.skein.replication.store;

import java.lang.reflect.Constructor;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Makes RocksDB begin a new manifest. The old one has the first and last key of every table file that it has seen, and a
 * key can hold a user's name.
 */
final class ManifestRewrite {

    /** RocksDB's default. */
    private static final int GROWTH_PERCENT = 500;

    private ManifestRewrite() {}

    /** RocksDB has no call for it, but does it when it records a flush in a manifest that is over its limit. */
    static void run(RocksDB db, WriteOptions writes) throws RocksDBException {
        limit(db, 1, 0);
        try (FlushOptions waiting = new FlushOptions().setWaitForFlush(true)) {
            // No row has the empty key.
            db.delete(writes, new byte[0]);
            db.flush(waiting);
        } finally {
            limit(db, RocksOptions.MANIFEST_BYTES, GROWTH_PERCENT);
        }
    }

    /** The Java API has no setter for these two mutable options. */
    private static void limit(RocksDB db, long bytes, int growthPercent) throws RocksDBException {
        String[] names = {"max_manifest_file_size", "max_manifest_space_amp_pct"};
        String[] values = {Long.toString(bytes), Integer.toString(growthPercent)};
        try {
            Constructor<MutableDBOptions> options =
                    MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
            options.setAccessible(true);
            db.setDBOptions(options.newInstance(names, values));
        } catch (ReflectiveOperationException changed) {
            throw new IllegalStateException("this version of RocksDB cannot rewrite its manifest", changed);
        }
    }
}

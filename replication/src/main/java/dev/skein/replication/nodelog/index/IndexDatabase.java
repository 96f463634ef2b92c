package dev.skein.replication.nodelog.index;

import dev.skein.core.FileTree;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.store.RocksStore;
import dev.skein.replication.store.StoreChanges;
import dev.skein.replication.store.StoreException;
import dev.skein.replication.store.StoreReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory that holds the log index. The first write creates it, and a rebuilt copy can replace it while the log
 * runs. Corruption is thrown as {@link NodeLogDamagedException#inIndex} and recorded in a marker file, so that the
 * next start discards the directory. Thread-safe.
 */
public final class IndexDatabase implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(IndexDatabase.class);
    private static final String CORRUPT_MARKER = "corrupt";

    private final Path directory;

    /** Held for writing only while the database is opened, replaced or closed. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();

    private volatile @Nullable RocksStore rocks;
    private volatile boolean corrupt;

    IndexDatabase(Path directory) {
        this.directory = directory;
    }

    /** A database that has no rows and must not be written. */
    static IndexDatabase none() {
        return new IndexDatabase(Path.of(""));
    }

    /** Opens the directory if it exists; deletes it if it cannot be used. */
    void openExisting() throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try {
            if (!Files.exists(directory.resolve(CORRUPT_MARKER))) {
                rocks = RocksStore.openSmall(directory);
                return;
            }
        } catch (StoreException unusable) {
            LOG.warn("log index: {}", unusable.getMessage());
        }
        LOG.warn("log index: {} is corrupt and is rebuilt from the segments", directory);
        FileTree.delete(directory);
    }

    boolean exists() {
        return rocks != null;
    }

    public boolean isCorrupt() {
        return corrupt;
    }

    byte @Nullable [] get(byte[] key) {
        return read(Optional.<byte[]>empty(), rows -> Optional.ofNullable(rows.get(key)))
                .orElse(null);
    }

    <T> T read(T ifAbsent, Function<StoreReader, T> query) {
        return call(ifAbsent, store -> query.apply(store.rows()));
    }

    /** Atomic; durable after {@link #flush}. One thread at a time. */
    void write(StoreChanges changes) {
        if (rocks == null) {
            create();
        }
        run(store -> store.rows().write(changes));
    }

    private void create() {
        lock.writeLock().lock();
        try {
            rocks = rocks == null ? RocksStore.openSmall(directory) : rocks;
        } catch (StoreException failed) {
            throw translate(failed);
        } finally {
            lock.writeLock().unlock();
        }
    }

    void flush() {
        run(RocksStore::flush);
    }

    public long bytesOnDisk() {
        return call(0L, RocksStore::bytesOnDisk);
    }

    /** Compacts the database if it is mostly deleted rows. Takes no lock, because that may take long. */
    public void compactIfWasteful() {
        RocksStore store = rocks;
        if (store != null && !corrupt && store.compactedBytes().isPresent()) {
            store.compact();
        }
    }

    /** Reads every file again; {@link #isCorrupt} has the result. Takes no lock, because the pace may block. */
    public void verify(LongConsumer pace) {
        RocksStore store = rocks;
        if (store != null && !corrupt) {
            store.verify(pace);
            store.damage().filter(found -> store == rocks).ifPresent(this::markCorrupt);
        }
    }

    /** Records that the index is corrupt and returns the exception to throw. */
    NodeLogDamagedException corrupt(String reason) {
        markCorrupt(reason);
        return NodeLogDamagedException.inIndex(reason);
    }

    private void markCorrupt(String reason) {
        if (!corrupt) {
            corrupt = true;
            LOG.warn("log index: corrupt, and rebuilt from the segments: {}", reason);
            try {
                Files.writeString(directory.resolve(CORRUPT_MARKER), reason + "\n");
            } catch (IOException failed) {
                LOG.warn("log index: cannot record the corruption: {}", failed.toString());
            }
        }
    }

    /** Moves a closed, rebuilt database into this one's place. */
    void replaceWith(Path rebuilt) throws IOException {
        lock.writeLock().lock();
        try {
            close();
            FileTree.delete(directory);
            Files.move(rebuilt, directory, StandardCopyOption.ATOMIC_MOVE);
            rocks = RocksStore.openSmall(directory);
            corrupt = false;
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** Closes the database and deletes its files. */
    public void delete() throws IOException {
        close();
        FileTree.delete(directory);
    }

    private void run(Consumer<RocksStore> action) {
        call(false, store -> {
            action.accept(store);
            return true;
        });
    }

    private <T> T call(T ifAbsent, Function<RocksStore, T> action) {
        lock.readLock().lock();
        try {
            RocksStore store = rocks;
            return store == null ? ifAbsent : action.apply(store);
        } catch (StoreException failed) {
            throw translate(failed);
        } finally {
            lock.readLock().unlock();
        }
    }

    private RuntimeException translate(StoreException failed) {
        return failed.damaged()
                ? corrupt(String.valueOf(failed.getMessage()))
                : new UncheckedIOException(new IOException("log index: " + failed.getMessage(), failed));
    }

    /** Later calls fail. */
    @Override
    public void close() {
        RocksStore store = rocks;
        if (store != null) {
            store.close();
        }
    }
}

package dev.skein.replication.store;

/** RocksDB's native library cannot be loaded. The message names the cause and the remedy; no data is at fault. */
public final class NativeLibraryException extends RuntimeException {

    private static final long serialVersionUID = 1;

    NativeLibraryException(String cause, Throwable failure) {
        super("cannot load RocksDB's native library: " + cause, failure);
    }
}

package dev.skein.backup.store;

import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects below one prefix of a bucket, as a place for a backup. The client contains no implementation, so that it
 * needs no cloud library; {@code skein backup} has one for S3.
 *
 * <p>Keys are relative to the prefix. Each write must be atomic, and visible to later reads and listings. Methods are
 * called by several threads. Error messages name the store by its {@code toString()}.
 */
public interface ObjectStore {

    /** Reads {@code length} bytes, or fewer at the object's end. Throws {@code NoSuchFileException} without the object. */
    byte[] read(String key, long offset, int length) throws IOException;

    /** A value that changes with the object's content, such as an ETag; empty without the object. */
    Optional<String> version(String key) throws IOException;

    /** Creates or replaces an object. */
    void write(String key, byte[] bytes) throws IOException;

    /**
     * Writes only if {@link #version} would return this value, atomically. Returns whether it did. If a store refuses
     * its own version, a backup tries that version without its quotes.
     */
    boolean writeIf(String key, byte[] bytes, Optional<String> version) throws IOException;

    /** The keys that begin with a prefix, fetched as the stream is read. It may throw {@code UncheckedIOException}. */
    Stream<String> list(String prefix) throws IOException;

    /** Does nothing without the object. */
    void delete(String key) throws IOException;
}

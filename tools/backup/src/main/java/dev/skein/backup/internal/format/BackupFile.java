package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.FileDigest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** One file of a backup, wherever it is stored. Its {@code toString()} names it in messages. */
public interface BackupFile {

    /** Without its directory. */
    String name();

    /** @param expected the content that a manifest refers to; null for whatever an interrupted writer left */
    Source open(@Nullable FileDigest expected) throws IOException;

    /** Like opening the file for its size, but without reading it. */
    long size(FileDigest expected) throws IOException;

    /** The same file, in memory if it is small and its storage is slow. Unlike opening, it needs no digest. */
    default BackupFile preload() throws IOException {
        return this;
    }

    /** Starts the file, or starts it over. */
    Sink create() throws IOException;

    /** Continues the file after an intact prefix of what a source has read, which was opened without a digest. */
    Sink continueAfter(Source read, FileDigest prefix) throws IOException;

    /** Reads a file. Used by one thread. */
    interface Source extends Closeable {
        long size() throws IOException;

        /** Reads some bytes; returns -1 at the end. */
        int read(ByteBuffer target, long position) throws IOException;
    }

    /** Writes a file. Used by one thread. */
    interface Sink extends Closeable {
        /** Appends the file's header or one block, after which the file has this digest. */
        void append(FileDigest digest, ByteBuffer... pieces) throws IOException;

        void truncate(FileDigest prefix) throws IOException;

        void sync() throws IOException;
    }
}

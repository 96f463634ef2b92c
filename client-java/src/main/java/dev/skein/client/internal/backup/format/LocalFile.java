package dev.skein.client.internal.backup.format;

import dev.skein.proto.backup.v1.FileDigest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A file in a file system. */
record LocalFile(Path path) implements BackupFile {
    @Override
    public String name() {
        return path.getFileName().toString();
    }

    @Override
    public Source open(@Nullable FileDigest expected) throws IOException {
        return new Open(path, FileChannel.open(path, StandardOpenOption.READ));
    }

    @Override
    public long size(FileDigest expected) throws IOException {
        return Files.size(path);
    }

    @Override
    public Sink create() throws IOException {
        return new Open(
                path,
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING));
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private record Open(Path path, FileChannel channel) implements Source, Sink {
        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return channel.read(target, position);
        }

        @Override
        public Sink continueAfter(FileDigest prefix) throws IOException {
            Open writing = new Open(path, FileChannel.open(path, StandardOpenOption.WRITE));
            try {
                writing.truncate(prefix);
                return writing;
            } catch (IOException failed) {
                writing.close();
                throw failed;
            }
        }

        @Override
        public void append(FileDigest digest, ByteBuffer... pieces) throws IOException {
            for (ByteBuffer piece : pieces) {
                while (piece.hasRemaining()) {
                    channel.write(piece);
                }
            }
        }

        @Override
        public void truncate(FileDigest prefix) throws IOException {
            channel.truncate(prefix.getBytes()).position(prefix.getBytes());
        }

        @Override
        public void sync() throws IOException {
            channel.force(true);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}

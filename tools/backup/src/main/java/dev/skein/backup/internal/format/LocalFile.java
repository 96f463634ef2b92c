package dev.skein.backup.internal.format;

import dev.skein.proto.backup.v1.FileDigest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A file in a file system. In a copy of an object store, it is a directory of {@link Part}s, which is only read. */
record LocalFile(Path path) implements BackupFile {
    @Override
    public String name() {
        return path.getFileName().toString();
    }

    @Override
    public Source open(@Nullable FileDigest expected) throws IOException {
        return Files.isDirectory(path)
                ? openParts(expected)
                : new Open(FileChannel.open(path, StandardOpenOption.READ));
    }

    @Override
    public long size(FileDigest expected) throws IOException {
        return Files.isDirectory(path) ? openParts(expected).size() : Files.size(path);
    }

    @Override
    public Sink create() throws IOException {
        if (Files.isDirectory(path)) {
            delete();
        }
        return new Open(FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING));
    }

    @Override
    public Sink continueAfter(Source read, FileDigest prefix) throws IOException {
        Open writing = new Open(FileChannel.open(path, StandardOpenOption.WRITE));
        try {
            writing.truncate(prefix);
            return writing;
        } catch (IOException failed) {
            writing.close();
            throw failed;
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }

    /** Does nothing if there is no such file. */
    void delete() throws IOException {
        if (Files.isDirectory(path)) {
            for (Part part : parts()) {
                Files.delete(path.resolveSibling(part.key()));
            }
        }
        Files.deleteIfExists(path);
    }

    private PartReader openParts(@Nullable FileDigest expected) throws IOException {
        if (expected == null) {
            throw new NoSuchFileException("a file that can be continued");
        }
        return new PartReader(this::readPart, Part.chain(parts(), expected));
    }

    private List<Part> parts() throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.flatMap(file -> Part.parse(name() + "/" + file.getFileName()).stream())
                    .toList();
        }
    }

    private byte[] readPart(Part part, long offset, int length) throws IOException {
        try (FileChannel file = FileChannel.open(path.resolveSibling(part.key()), StandardOpenOption.READ)) {
            return Channels.newInputStream(file.position(offset)).readNBytes(length);
        }
    }

    private record Open(FileChannel channel) implements Source, Sink {
        @Override
        public long size() throws IOException {
            return channel.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return channel.read(target, position);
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

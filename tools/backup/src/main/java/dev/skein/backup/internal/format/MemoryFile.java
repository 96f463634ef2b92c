package dev.skein.backup.internal.format;

import com.google.protobuf.ByteString;
import dev.skein.proto.backup.v1.FileDigest;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A small file in memory, to encode or decode an object that is stored whole. */
final class MemoryFile implements BackupFile, BackupFile.Source, BackupFile.Sink {
    private final String name;
    private ByteString content;

    MemoryFile(String name, byte[] content) {
        this.name = name;
        this.content = ByteString.copyFrom(content);
    }

    byte[] bytes() {
        return content.toByteArray();
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Source open(@Nullable FileDigest expected) {
        return this;
    }

    @Override
    public long size(FileDigest expected) {
        return size();
    }

    @Override
    public long size() {
        return content.size();
    }

    @Override
    public Sink create() {
        return continueAfter(this, Part.START);
    }

    @Override
    public int read(ByteBuffer target, long position) {
        if (position >= size()) {
            return -1;
        }
        ByteString some = content.substring((int) position, (int) Math.min(size(), position + target.remaining()));
        some.copyTo(target);
        return some.size();
    }

    @Override
    public Sink continueAfter(Source read, FileDigest prefix) {
        truncate(prefix);
        return this;
    }

    @Override
    public void append(FileDigest digest, ByteBuffer... pieces) {
        for (ByteBuffer piece : pieces) {
            content = content.concat(ByteString.copyFrom(piece));
        }
    }

    @Override
    public void truncate(FileDigest prefix) {
        content = content.substring(0, (int) prefix.getBytes());
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
        return name;
    }
}

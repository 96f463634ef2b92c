package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RetryAgainException;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.FileService;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.storage.snapshot.local.SnapshotFileReader;
import com.alipay.sofa.jraft.util.ByteBufferCollector;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import dev.skein.replication.shard.snapshot.IndexFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot that also serves its {@link IndexFiles} to the replica that copies it: {@value #LISTING} names them, one
 * a line, and each is read as {@code index/NAME}.
 */
final class SnapshotSource extends SnapshotReader {

    static final String LISTING = "index";
    static final String INDEX_PREFIX = LISTING + "/";

    private final SnapshotReader snapshot;
    private final IndexFiles files;
    private final RaftOptions options;
    private final String address;
    private long readerId;

    SnapshotSource(SnapshotReader snapshot, IndexFiles files, RaftOptions options, String address) {
        this.snapshot = snapshot;
        this.files = files;
        this.options = options;
        this.address = address;
    }

    @Override
    public synchronized String generateURIForCopy() {
        if (readerId == 0) {
            LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(options);
            table.setMeta(load());
            listFiles().forEach(name -> table.addFile(name, (LocalFileMeta) getFileMeta(name)));
            SnapshotFileReader reader = new Served();
            reader.setMetaTable(table);
            readerId = FileService.getInstance().addReader(reader);
        }
        return REMOTE_SNAPSHOT_URI_SCHEME + address + "/" + readerId;
    }

    @Override
    public synchronized void close() throws IOException {
        FileService.getInstance().removeReader(readerId);
        snapshot.close();
    }

    @Override
    public boolean init(@Nullable Void unused) {
        return true;
    }

    @Override
    public void shutdown() {
        Utils.closeQuietly(this);
    }

    @Override
    public SnapshotMeta load() {
        return snapshot.load();
    }

    @Override
    public String getPath() {
        return snapshot.getPath();
    }

    @Override
    public Set<String> listFiles() {
        return snapshot.listFiles();
    }

    @Override
    public Message getFileMeta(String name) {
        return snapshot.getFileMeta(name);
    }

    private final class Served extends SnapshotFileReader {

        Served() {
            super(snapshot.getPath(), null);
        }

        @Override
        public int readFile(ByteBufferCollector target, String name, long offset, long bytesMax)
                throws IOException, RetryAgainException {
            if (name.equals(LISTING)) {
                byte[] names = String.join("\n", files.namesFor(Path.of(snapshot.getPath())))
                        .getBytes(StandardCharsets.UTF_8);
                int from = (int) Math.min(offset, names.length);
                int bytes = piece(names.length - from, bytesMax);
                target.setBuffer(ByteBuffer.allocate(bytes).put(names, from, bytes));
                return from + bytes == names.length ? EOF : bytes;
            }
            if (!name.startsWith(INDEX_PREFIX)) {
                return super.readFile(target, name, offset, bytesMax);
            }
            Path path = files.serve(name.substring(INDEX_PREFIX.length()), offset == 0);
            try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
                byte[] bytes = new byte[piece(file.length() - offset, bytesMax)];
                file.seek(offset);
                file.readFully(bytes);
                target.setBuffer(ByteBuffer.wrap(bytes).position(bytes.length));
                return offset + bytes.length >= file.length() ? EOF : bytes.length;
            }
        }

        private int piece(long left, long bytesMax) {
            return (int) Math.max(0, Math.min(left, Math.min(bytesMax, CopyPace.PIECE_BYTES_MAX)));
        }
    }
}

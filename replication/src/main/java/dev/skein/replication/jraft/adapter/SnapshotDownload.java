package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.google.common.base.Splitter;
import dev.skein.core.FileTree;
import dev.skein.replication.group.SnapshotParts;
import dev.skein.replication.shard.snapshot.IndexFiles;
import dev.skein.replication.shard.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a leader's snapshot: its state, then the index files that this replica lacks. It replaces JRaft's copier,
 * which starts at byte 0 after every failure. What has arrived stays in the group's directory, and the next offer
 * resumes there, also after a restart. Runs on a thread of its own.
 */
final class SnapshotDownload extends SnapshotCopier {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

    /** Makes a complete copy the group's last snapshot. */
    interface Installer {
        /** Verifies it and moves its state file. */
        SnapshotReader install(SnapshotMeta meta, Path state) throws IOException;
    }

    /**
     * Where a group's copies go.
     *
     * @param directory the group's
     * @param parts empty for a group without a message index
     */
    record Target(Path directory, RaftOptions options, Optional<SnapshotParts> parts, Installer installer) {}

    private final RemoteFiles remote;
    private final Target target;
    private final Path incoming;
    private final Thread thread = new Thread(this::run, "snapshot-download");
    private volatile @Nullable SnapshotReader reader;

    SnapshotDownload(RemoteFiles remote, Target target) {
        this.remote = remote;
        this.target = target;
        this.incoming = target.directory().resolve(CheckedSnapshotStorage.INCOMING_DIRECTORY);
        thread.setDaemon(true);
    }

    private void run() {
        try {
            SnapshotMeta meta = meta();
            Path snapshot = partial("state", String.valueOf(meta.getLastIncludedIndex()));
            Path state = Files.createDirectories(snapshot).resolve(MachineAdapter.SNAPSHOT_FILE);
            remote.resume(MachineAdapter.SNAPSHOT_FILE, state, bytes -> 0);
            if (target.parts().isPresent() && IndexFiles.areNeededBy(snapshot)) {
                if (SnapshotFile.needsHeads(snapshot)) {
                    remote.resume(SnapshotFile.HEADS, snapshot.resolve(SnapshotFile.HEADS), bytes -> 0);
                }
                copyIndex(target.parts().get(), snapshot);
            }
            try {
                reader = target.installer().install(meta, state);
            } finally {
                // A corrupt copy must not be resumed.
                FileTree.delete(snapshot);
            }
            FileTree.delete(incoming);
        } catch (IOException | RuntimeException failed) {
            String group = String.valueOf(target.directory().getFileName());
            LOG.info("group {}: copying a snapshot from {} stopped: {}", group, remote.source(), failed.toString());
            // Not EIO, after which JRaft would stop the replica for good.
            setError(RaftError.EAGAIN, "snapshot not copied: %s", failed.getMessage());
        }
    }

    private SnapshotMeta meta() throws IOException {
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(target.options());
        if (!table.loadFromIoBufferAsRemote(ByteBuffer.wrap(remote.read(Snapshot.JRAFT_SNAPSHOT_META_FILE)))
                || !table.hasMeta()) {
            throw new IOException("the snapshot's description is malformed");
        }
        return table.getMeta();
    }

    private void copyIndex(SnapshotParts parts, Path snapshot) throws IOException {
        String listing = new String(remote.read(SnapshotSource.LISTING), StandardCharsets.UTF_8);
        List<String> lacking = parts.files()
                .lacking(snapshot, Splitter.on('\n').omitEmptyStrings().splitToList(listing));
        for (int i = 0; i < lacking.size(); i++) {
            String name = lacking.get(i);
            if (i % 16 == 0) {
                Path group = target.directory().getFileName();
                LOG.info(
                        "group {}: copying index file {} of {} from {}", group, i + 1, lacking.size(), remote.source());
            }
            Path copy = partial("index", name);
            remote.resume(SnapshotSource.INDEX_PREFIX + name, copy, parts.rate()::reserve);
            try {
                parts.files().add(name, copy);
            } finally {
                Files.deleteIfExists(copy);
            }
        }
    }

    /** Files of one name differ between nodes. Deletes what is left of another file of this kind. */
    private Path partial(String kind, String name) throws IOException {
        Path wanted = Files.createDirectories(incoming).resolve(kind + "." + remote.source() + "." + name);
        try (Stream<Path> present = Files.list(incoming)) {
            for (Path other : present.toList()) {
                if (other.getFileName().toString().startsWith(kind + ".") && !other.equals(wanted)) {
                    FileTree.delete(other);
                }
            }
        }
        return wanted;
    }

    @Override
    public void start() {
        thread.start();
    }

    @Override
    public void cancel() {
        remote.cancel();
    }

    @Override
    public void join() throws InterruptedException {
        thread.join();
    }

    @Override
    public @Nullable SnapshotReader getReader() {
        return reader;
    }

    @Override
    public void close() {
        cancel();
        try {
            join();
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }
}

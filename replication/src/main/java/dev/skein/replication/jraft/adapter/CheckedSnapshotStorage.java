package dev.skein.replication.jraft.adapter;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotStorage;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotWriter;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.skein.replication.disk.Crc32c;
import dev.skein.replication.disk.DurableFiles;
import dev.skein.replication.group.GroupMachine;
import dev.skein.replication.group.SnapshotParts;
import dev.skein.replication.nodelog.NodeLogDamagedException;
import dev.skein.replication.shard.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Snapshots as JRaft keeps them, with a checksum of what JRaft says of each: the index, the term and the group's members. JRaft believes that
 * file as it is, and a flipped bit in it could make another quorum. What the snapshot holds is checked by the machine that reads it, and before
 * a copy from another node takes the place of this node's own.
 */
public final class CheckedSnapshotStorage extends LocalSnapshotStorage {

    /** Beside the snapshots: at most one partly copied state and one partly copied index file. */
    public static final String INCOMING_DIRECTORY = "incoming";

    private static final Logger LOG = LoggerFactory.getLogger(CheckedSnapshotStorage.class);
    private static final String CHECKSUM_FILE = Snapshot.JRAFT_SNAPSHOT_META_FILE + ".crc32c";

    /** The leader offers a damaged snapshot again and again until it has another. */
    private static final long COPY_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Path directory;
    private final String group;
    private final RaftOptions options;
    private final GroupMachine machine;
    private final Consumer<Throwable> onFailure;
    private volatile String address = "";
    private volatile long copyAgainNanos = System.nanoTime();

    /**
     * Snapshots of a group.
     *
     * @param group its name
     * @param options with the directory of all its snapshots
     * @param machine reads what a snapshot holds
     * @param onFailure told when the last snapshot can't be believed
     */
    CheckedSnapshotStorage(String group, NodeOptions options, GroupMachine machine, Consumer<Throwable> onFailure) {
        super(options.getSnapshotUri(), options.getSnapshotTempUri(), options.getRaftOptions());
        this.directory = Path.of(options.getSnapshotUri());
        this.group = group;
        this.options = options.getRaftOptions();
        this.machine = machine;
        this.onFailure = onFailure;
    }

    /** Reads a snapshot's directory. */
    @FunctionalInterface
    public interface Check {

        /** @throws IOException when it isn't whole */
        void verify(Path snapshot) throws IOException;
    }

    /**
     * Compares what JRaft says of a snapshot with its checksum.
     *
     * @param snapshot its directory
     * @throws IOException when they differ or one is missing
     */
    public static void verify(Path snapshot) throws IOException {
        Path checksum = snapshot.resolve(CHECKSUM_FILE);
        Path described = snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE);
        byte[] written = Files.exists(checksum) ? Files.readAllBytes(checksum) : new byte[0];
        if (!Files.exists(described) || !ByteBuffer.wrap(written).equals(checksum(described))) {
            throw new IOException("snapshot " + described + ": checksum is wrong or a file is missing");
        }
    }

    private static ByteBuffer checksum(Path file) throws IOException {
        int crc = Crc32c.of(ByteBuffer.wrap(Files.readAllBytes(file)));
        return ByteBuffer.allocate(Integer.BYTES).putInt(0, crc);
    }

    /** @throws NodeLogDamagedException when the last snapshot can't be believed; the storage must be quarantined */
    @Override
    public @Nullable SnapshotReader open() {
        long index = getLastSnapshotIndex();
        if (index > 0) {
            try {
                verify(directory.resolve(Snapshot.JRAFT_SNAPSHOT_PREFIX + index));
            } catch (IOException damaged) {
                if (index == getLastSnapshotIndex()) {
                    NodeLogDamagedException failure =
                            new NodeLogDamagedException("group " + group + ": " + damaged.getMessage(), damaged);
                    onFailure.accept(failure);
                    throw failure;
                }
                // Another one has taken its place meanwhile.
                return open();
            }
        }
        SnapshotReader snapshot = super.open();
        Optional<SnapshotParts> parts = machine.snapshotParts();
        return snapshot == null || parts.isEmpty()
                ? snapshot
                : new SnapshotSource(snapshot, parts.get().files(), options, address);
    }

    @Override
    public void setServerAddr(Endpoint endpoint) {
        super.setServerAddr(endpoint);
        address = endpoint.toString();
    }

    @Override
    public @Nullable SnapshotWriter create(boolean fromEmpty) {
        SnapshotWriter made = super.create(fromEmpty);
        if (made == null) {
            return null;
        }
        LocalSnapshotWriter checking = new Writer(made.getPath());
        return checking.init(null) ? checking : null;
    }

    @Override
    public @Nullable SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions copierOptions) {
        if (System.nanoTime() - copyAgainNanos < 0) {
            return null;
        }
        try {
            SnapshotDownload download = new SnapshotDownload(
                    new RemoteFiles(copierOptions.getRaftClientService(), uri),
                    new SnapshotDownload.Target(
                            directory.toAbsolutePath().getParent(), options, machine.snapshotParts(), this::install));
            download.start();
            return download;
        } catch (IOException malformed) {
            LOG.warn("group {}: {}", group, malformed.getMessage());
            return null;
        }
    }

    /** A corrupt copy never takes the place of this node's own snapshot. */
    private SnapshotReader install(SnapshotMeta meta, Path state) throws IOException {
        Path copy = state.toAbsolutePath().getParent();
        copyAgainNanos = System.nanoTime() + COPY_AGAIN_NANOS;
        machine.verifySnapshot(copy);
        Optional<SnapshotParts> parts = machine.snapshotParts();
        if (parts.isPresent()) {
            parts.get().files().namesFor(copy);
        }
        copyAgainNanos = System.nanoTime();
        try (SnapshotWriter writer = required(create(true))) {
            writer.setError(RaftError.EAGAIN, "not complete");
            Files.move(state, Path.of(writer.getPath(), MachineAdapter.SNAPSHOT_FILE));
            if (Files.exists(copy.resolve(SnapshotFile.HEADS))) {
                Files.move(copy.resolve(SnapshotFile.HEADS), Path.of(writer.getPath(), SnapshotFile.HEADS));
            }
            MachineAdapter.addFiles(writer);
            writer.saveMeta(meta);
            writer.reset();
        }
        return required(open());
    }

    private <T> T required(@Nullable T made) throws IOException {
        if (made == null) {
            throw new IOException("snapshot directory " + directory + ": cannot be used");
        }
        return made;
    }

    /** JRaft syncs a snapshot before it makes it the last one. */
    private final class Writer extends LocalSnapshotWriter {

        Writer(String path) {
            super(path, CheckedSnapshotStorage.this, options);
        }

        @Override
        public boolean sync() throws IOException {
            if (!super.sync()) {
                return false;
            }
            Path snapshot = Path.of(getPath());
            ByteBuffer checksum = checksum(snapshot.resolve(Snapshot.JRAFT_SNAPSHOT_META_FILE));
            DurableFiles.write(snapshot.resolve(CHECKSUM_FILE), checksum.array());
            return true;
        }
    }
}
